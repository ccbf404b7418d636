#:package FedActors.Torch@*-*
#:property PublishAot=false

using System.Diagnostics;
using System.Text.Json;
using FedActors;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;

// Only east has seen cracks, and it drops out. Only west has seen rust, and it joins late. South is slow.
Dictionary<string, Part[]> plants = new()
{
    ["north"] = Part.Draw(seed: 1, "sound", "bent", "worn"),
    ["south"] = Part.Draw(seed: 2, "sound", "worn"),
    ["east"] = Part.Draw(seed: 3, "sound", "bent", "worn", "cracked"),
    ["west"] = Part.Draw(seed: 4, "sound", "rusty"),
};

// A network cannot gain an output, so the job names the newcomer's class too.
Job job = Job.Classify(nameof(Part.State)).WithNetwork<Inspect>()
    .With("data.schema.label", nameof(Part.State)).With("data.schema.classes", Part.States) with { LearningRate = 0.01 };
var simulation = new SimulatedFederation(
    Site.From("north", plants["north"]),
    Site.From("south", plants["south"]).SlowerBy(10),
    Site.From("east", plants["east"]).DropsOut(round: 25),
    Site.From("west", plants["west"]).Joins(round: 5));
Show("simulation", await simulation.RunAsync(job with { Rounds = 30 }));
if (args is not [var port])
{
    return;
}

using var processes = new TrialCluster();
await using ClusterFederation cluster = await processes.CreateAsync(plants, port);
processes.StartNode("north");
processes.StartNode("south", "--set", "node.emulate.speed=2000");
Process east = processes.StartNode("east");

// A node needs an unknown time to start, so each event waits for the one before, and the program ends the run.
await using Run run = await cluster.StartAsync(job.With("run.members-min", 3) with { Rounds = 100_000 });
await run.RoundsAsync().FirstAsync();
processes.StartNode("west");
Round last = await run.RoundsAsync().Where(round => round.Contributors.Contains("west")).Take(20).LastAsync();
east.Kill(entireProcessTree: true);
await run.RoundsAsync().Where(round => round.Number > last.Number && !round.Contributors.Contains("east")).Take(5).LastAsync();
await run.StopAsync();
Show("cluster", await run.GetResultAsync());

static void Show(string place, RunResult result)
{
    FederatedModel model = result.Model.WithModule<Classifier>();
    bool Finds(string state) => model.PredictAll(Part.Draw(seed: 9, state)).Average(row => row.Class == state ? 1 : 0) > 0.5;
    JsonElement request = JsonElement.Parse("""{ "pitch": -2.4, "damping": -1.8 }""");
    Console.WriteLine($"{place}: finds {string.Join(", ", Part.States.Where(Finds))}; the request is {model.Predict(request)}");
}

internal sealed class Inspect : TorchTrainer<Classifier>
{
    public override void Train(Classifier net, SiteTask task)
    {
        using var adam = optim.Adam(net.parameters(), task.LearningRate);
        foreach (Dictionary<string, Tensor> batch in task.Batches())
        {
            adam.zero_grad();
            task.Backward(functional.cross_entropy(net.call(batch["data"]), batch["label"]));
            adam.step();
        }
    }
}

internal sealed class Classifier : Module<Tensor, Tensor>
{
    private readonly Module<Tensor, Tensor> _layers;

    public Classifier(int features, int outputs)
        : base(nameof(Classifier))
    {
        _layers = Sequential(Linear(features, 32), ReLU(), Linear(32, outputs));
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => _layers.call(input);
}

/// <summary>How a generated part rings when it is struck. The states lie on a circle.</summary>
internal sealed record Part(double Pitch, double Damping, string State)
{
    public static readonly string[] States = ["sound", "bent", "worn", "cracked", "rusty"];

    public static Part[] Draw(int seed, params string[] states)
    {
        var random = new Random(seed);
        double Blur(double value) => (3 * value) + (2 * (random.NextDouble() - random.NextDouble()));
        return
        [
            .. from state in random.GetItems(states, 300)
               let angle = Math.Tau * Array.IndexOf(States, state) / States.Length
               select new Part(Blur(Math.Cos(angle)), Blur(Math.Sin(angle)), state),
        ];
    }
}

/// <summary>A seed node and nodes on this machine, each in its own process. Their files are in the new folder "trial".</summary>
internal sealed class TrialCluster : IDisposable
{
    private readonly List<Process> _started = [];

    public async Task<ClusterFederation> CreateAsync(Dictionary<string, Part[]> sites, string port)
    {
        Directory.CreateDirectory("trial");
        foreach ((string name, Part[] parts) in sites)
        {
            var lines = parts.Select(part => FormattableString.Invariant($"{part.Pitch},{part.Damping},{part.State}"));
            File.WriteAllLines($"trial/{name}.csv", ["Pitch,Damping,State", .. lines]);
        }

        IEnumerable<string> tables = sites.Keys.Select(name => $"{name}=trial/{name}.csv");
        await Start(["init", .. tables, "--no-run", "--to", "trial/plants", "--port", port]).WaitForExitAsync();
        Process seed = Start(["seed", "--kit", "trial/plants/kits/seed-1", "--with-parent"]);
        while (true)
        {
            try
            {
                return await ClusterFederation.ConnectAsync("trial/plants/kits/operator");
            }
            catch (ClusterException) when (!seed.HasExited)
            {
                await Task.Delay(500);
            }
        }
    }

    public Process StartNode(string name, params string[] options) =>
        Start(["node", "--kit", $"trial/plants/kits/{name}", "--with-parent", .. options]);

    public void Dispose() => _started.ForEach(process => process.Kill(entireProcessTree: true));

    private Process Start(string[] arguments)
    {
        // With --with-parent, a process ends when its standard input closes.
        _started.Add(Process.Start(new ProcessStartInfo("fedactors", arguments) { RedirectStandardInput = true })!);
        return _started[^1];
    }
}
