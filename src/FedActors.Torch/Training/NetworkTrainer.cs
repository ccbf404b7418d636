using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Trains a TorchSharp network on the examples that FedActors sends, or on those that the network loads.</summary>
/// <param name="device">The value of <c>training.device</c>.</param>
internal sealed class NetworkTrainer(NetworkSource source, string device) : ITrainerProgram
{
    private readonly Dictionary<int, IExamples> _sets = [];
    private readonly Dictionary<int, SiteData> _sites = [];
    private IExamples? _sample;
    private bool? _needsTwoRows;

    public Network Network { get => field ?? throw NotStarted(); private set; }

    public NetworkTensors Tensors { get => field ?? throw NotStarted(); private set; }

    private NetworkProbe Probe => new(Tensors, _sample!);

    public (TrainerMessage.Ready Ready, float[] First) Start(TrainerMessage.Start start)
    {
        var context = new NetworkContext(start);
        try
        {
            Device chosen = TorchDevice.Choose(device);
            random.manual_seed(start.Seed);
            Network = source.Create(start, context, chosen);
            _sample = start.Features > 0 ? SentExamples.Sample(start) : LoadSites(start);
            Tensors = new NetworkTensors(Network.Module);
            var first = new float[Tensors.Length];
            Tensors.Save(first);
            Network = Probe.Fit(Network, start, Warn);
            return (Describe(start), first);
        }
        catch (Exception error)
        {
            throw new TrainerException(TorchError.Describe(error), isOver: false)
            {
                NeedsSettings = start.IsTrial && context.HasReadSettings,
            };
        }
    }

    public string? TrainOnly(IReadOnlyList<string> trained, float[] first)
    {
        Tensors.Load(first);
        Tensors = new NetworkTensors(Network.Module, trained);
        return PrivacyFlaw();
    }

    public void Take(TrainerMessage.Examples about, float[] features, float[] answers)
    {
        if (_sets.Count == 0)
        {
            // Return the copies of the initial model to the system before libtorch allocates the memory for training.
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }

        _sets[about.Set] = new SentExamples(about, features, answers);
    }

    public TrainerMessage.Trained Train(
        TrainerMessage.Train task, float[] model, float[] anchor, float[]? correction, Span<float> result, TrainerTurn turn)
    {
        CustomTraining.Require(Network.Module, task);
        IExamples examples = task.Set > 0 ? _sets[task.Set] : new CustomExamples(_sites[task.Centre].Train);
        int batch = LocalSteps.BatchOf(task, examples.Count);
        try
        {
            using DisposeScope scope = NewDisposeScope();
            int rowsMin = task.ExamplePrivacy is null ? RowsMinOf(examples.Count, batch, model) : 1;
            TeacherTargets? teacher = AskTeacher(task, examples, anchor, rowsMin);
            Tensors.Load(model);
            Tensors.BeginTraining();

            // Seed the network's own randomness, such as dropout, with the task's random seed.
            random.manual_seed(task.Seed);
            if (task.ExamplePrivacy is not null)
            {
                using var hidden = new PrivateTraining(Network, Tensors, examples, task);
                return hidden.Run(result, turn);
            }

            using var training = new LocalSteps(Network, Tensors, examples, task)
            {
                Anchor = task.Proximal == 0 ? null : OnDevice(anchor),
                Correction = correction is null ? null : OnDevice(correction),
                RowsMin = rowsMin,
                Teacher = teacher,
            };
            return training.Run(result, turn);
        }
        catch (Exception error) when (error is not (ShareableException or OperationCanceledException))
        {
            // libtorch has no exception type for a failed allocation, so every failure names the setting.
            throw new InvalidOperationException(
                $"{TorchError.Describe(error)}, on a batch of up to {batch} examples (training.batch-size)");
        }
    }

    public (TrainerMessage.Evaluated Result, float[] Answers) Evaluate(TrainerMessage.Evaluate asked, float[] model)
    {
        try
        {
            Tensors.Load(model);
            random.manual_seed(0);
            IExamples examples = asked.Set > 0 ? _sets[asked.Set]
                : new CustomExamples(asked.IsTraining ? SiteOf(asked.Centre).Train : SiteOf(asked.Centre).Test!);
            return Measurement.Of(Network, examples, asked.WantsAnswers);
        }
        catch (Exception error) when (error is not ShareableException)
        {
            throw new InvalidOperationException(TorchError.Describe(error));
        }
    }

    private TeacherTargets? AskTeacher(TrainerMessage.Train task, IExamples examples, float[] teacher, int rowsMin)
    {
        if (task.DistilledClasses is not { } classes)
        {
            return null;
        }

        Tensors.Load(teacher);
        IEnumerable<int> rows = LocalSteps.DrawBatches(task, examples.Count, rowsMin)
            .Take(task.StepsMax > 0 ? task.StepsMax : int.MaxValue).SelectMany(batch => batch.ToArray());
        return new TeacherTargets(Network, examples, rows, classes);
    }

    private static void Warn(string text) => Console.Error.WriteLine($"fedactors: {text}");

    private static InvalidOperationException NotStarted() => new("The trainer must receive Start before any other request.");

    private Tensor OnDevice(float[] vector) => HostMemory.TensorOf(vector, vector.Length).to(Network.Device);

    /// <summary>A node loads only its own site's data.</summary>
    private SiteData SiteOf(int centre) => _sites.GetValueOrDefault(centre) ?? _sites.Values.Single();

    private CustomExamples LoadSites(TrainerMessage.Start start)
    {
        var data = (ICustomData)Network.Module;
        foreach (int site in start.IsAlone ? [start.Centre] : Enumerable.Range(0, start.Centres))
        {
            random.manual_seed(start.Seed + site + 1);
            _sites[site] = data.LoadData(site) is { Train.Count: > 0 } loaded ? loaded
                : throw new ArgumentException($"LoadData returns no training examples for site {site}");
        }

        return _sites.Values.DistinctBy(site => site.Test is { Count: > 0 }).Count() == 1
            ? new CustomExamples(SiteOf(start.Centre).Train)
            : throw new ArgumentException("LoadData must return test examples for all sites or for none");
    }

    private TrainerMessage.Ready Describe(TrainerMessage.Start start) => new()
    {
        Protocol = TrainerMessage.Protocol,
        Software = $"TorchSharp {typeof(torch).Assembly.GetName().Version?.ToString(3)} on "
            + (Network.Device.type != DeviceType.CPU ? $"{Network.Device}"
                : get_num_threads() > 1 ? $"the CPU with {get_num_threads()} threads" : "the CPU"),
        Parameters = Tensors.Shapes,
        ExamplePrivacyFlaw = PrivacyFlaw(),
        MixesRows = Network.MixesRows,
        Examples = _sites.Count == 0 ? [] : [.. Enumerable.Range(0, start.Centres).Select(site => SiteOf(site).Train.Count)],
        HasTests = _sites.Values.Any(site => site.Test is { Count: > 0 }),
        TestsPerSite = _sites.Count > 1,
    };

    private int RowsMinOf(int rows, int batch, float[] model)
    {
        if (_needsTwoRows is null && (batch == 1 || rows % batch == 1))
        {
            Tensors.Load(model);
            _needsTwoRows = Probe.NeedsTwoRows(Network);
            if (_needsTwoRows == true && batch > 1)
            {
                Warn("a batch of one row is skipped, because batch normalisation needs two");
            }
        }

        return _needsTwoRows != true ? 1 : batch > 1 ? 2 : throw new ShareableException("batch normalisation cannot train on "
            + "one example at a time. Set training.batch-size to 2 or more, and give each site at least two examples");
    }

    private string? PrivacyFlaw() =>
        Network.Device.type != DeviceType.CPU ? "they are computed on the CPU, so they need training.device = cpu"
        : Network.Module is ICustomLoss or ICustomOptimizer || _sites.Count > 0 ? "it has its own loss, optimizer or data"
        : ClippedGradients.FlawOf(Network, Tensors, () => Probe.OutputOf(Network, 0, 1))
            ?? (Network.MixesRows ? "it mixes the examples of a batch" : null);
}
