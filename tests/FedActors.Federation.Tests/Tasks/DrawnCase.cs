using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Randomness;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>A network, a table and training settings, all determined by the case's number.</summary>
internal sealed class DrawnCase
{
    public static readonly string[] BuiltIn = ["cnn", "resnet18", "lstm"];

    private static readonly string[] Names =
    [
        "dense", "tied", "frozen", "transposed", "dropout", "conv1d", "conv2d", "channels-last", "batch-norm", "batch-norm-2d",
        "cumulative-norm", "untracked-norm", "instance-norm", "group-norm", "layer-norm", "rnn", "gru", "lstm", "attention",
        "encoder",
    ];

    /// <param name="number">The first numbers are the built-in networks. The next twenty have every block in both forms.</param>
    public DrawnCase(int number)
    {
        var random = new Random(number);
        T Any<T>(params T[] values) => values[random.Next(values.Length)];
        int drawn = number - BuiltIn.Length, first = drawn / 2 % 10;
        Number = number;
        Kind = drawn < 0 ? BuiltIn[number] : drawn % 2 == 0 ? "torchscript" : "module";
        Blocks = drawn < 0
            ? [] : [Any("numbers", "embedding"), Names[first], Names[first + 10], .. random.GetItems(Names, Any(0, 1, 2))];
        random.Shuffle(Blocks.AsSpan(Math.Min(1, Blocks.Length)));
        (Width, Features, Classes) = drawn < 0 ? (0, Kind == "lstm" ? 12 : 64, 5) : (Any(4, 6, 8), 12, Any(0, 2, 3, 5));
        (Rows, Batch) = drawn < 0 ? (Kind == "resnet18" ? (20, 4) : (300, 300))
            : Any((21, 10), (33, 32), (40, 7), (257, 257), (257, 256), (300, 64), (600, 513),
                (20, Blocks.Contains("batch-norm") ? 4 : 1));
        (Adam, Momentum, Rate) = drawn < 0 ? (false, 0.9, 0.001) : Any((false, 0, 0.05), (false, 0.9, 0.02), (true, 0.0, 0.003));
        (Decay, Proximal) = (Any(0, 0.05), Any(0, 0, 0.5));
    }

    public int Number { get; }

    public string Kind { get; }

    public string[] Blocks { get; }

    public int Width { get; }

    public int Features { get; }

    /// <summary>0 for regression.</summary>
    public int Classes { get; }

    public int Rows { get; }

    public int Batch { get; }

    public bool Adam { get; }

    /// <summary>
    /// With its usual epsilon, Adam turns the rounding error of a zero gradient, such as that of a bias before a normalisation,
    /// into a full step. Two builds of PyTorch then differ from each other.
    /// </summary>
    public double Epsilon { get; } = 1e-3;

    public double Rate { get; }

    public double Momentum { get; }

    public double Decay { get; }

    public double Proximal { get; }

    public uint TaskSeed => new SeededRandom((ulong)Number, 0, 0, RandomPurpose.BatchOrder).NextUInt32();

    /// <summary>The order of the rows in each of three epochs.</summary>
    public IEnumerable<int[]> Orders
    {
        get
        {
            var random = new SeededRandom(TaskSeed, 0, 0, RandomPurpose.BatchOrder);
            int[] order = [.. Enumerable.Range(0, Rows)];
            for (int epoch = 0; epoch < 3; epoch++)
            {
                random.Shuffle(order.AsSpan(0, Batch < Rows ? Rows : 0));
                yield return [.. order];
            }
        }
    }

    public TrainingTask Task() => new((ulong)Number, new RoundNumber(0), new ClientId(0), new LocalTraining
    {
        Epochs = 3, StepsMax = 3, BatchSize = Batch, LearningRate = Rate, Momentum = Momentum, WeightDecay = Decay,
        Optimizer = Adam ? LocalOptimizer.Adam : LocalOptimizer.Sgd, AdamEpsilon = Epsilon,
    })
    {
        Objective = Proximal == 0 ? null : new() { Proximal = Proximal },
    };

    public string Settings(string folder) => $$"""
        threads = 1, run.cohort = 1, model { kind = {{Kind}}, from = "{{folder}}/first.safetensors" }
        data { source = csv, centres = 1, column-order = [{{string.Join(", ", Enumerable.Range(1, Features).Select(i => $"x{i}"))}}] }
        data.csv { file = "{{folder}}/rows.csv", label = y, test-share = 0, standardise = false }
        data.csv.regression = {{(Classes == 0 ? "true" : "false")}}

        """ + Kind switch
    {
        "torchscript" => $"model.script = \"{folder}/net.pt\"",
        "module" => $"model {{ assembly = \"{OwnAssembly.Path}\", class = Drawn, "
            + $"settings {{ width = {Width}, blocks = [{string.Join(", ", Blocks)}] }} }}",
        _ => "",
    };

    public override string ToString() =>
        $"{Kind} [{string.Join(", ", Blocks)}], {Classes} classes, {Rows} rows in batches of {Batch}, {(Adam ? "Adam" : "SGD")}";
}
