using System.Security.Cryptography;
using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Trains a TorchSharp network on the examples that FedActors sends, or on those that the network loads.</summary>
/// <param name="device">The value of <c>training.device</c>.</param>
internal sealed partial class NetworkTrainer(NetworkSource source, string device) : ITrainerProgram, IFetchingProgram, IDisposable
{
    private readonly Dictionary<int, IExamples> _sets = [];
    private readonly Dictionary<int, OwnExamples> _sites = [];
    private readonly HashSet<string> _warnings = [];
    private TrainerMessage.Start? _start;
    private IReadOnlyList<int>? _picture;
    private bool _hasNoLabel, _isAtNode;
    private int _batchSize;
    private IExamples? _sample;
    private bool? _needsTwoRows;

    // Null if only the user's code can run the network on its examples.
    private Network? _scored;

    /// <summary>The data sets that the calling program has given its sites; null if it has given none.</summary>
    public IReadOnlyList<OwnExamples>? GivenSites { get; init; }

    /// <summary>The names of a local run's sites, by index; empty if the tasks name their site.</summary>
    public IReadOnlyList<string> SiteNames { get; init; } = [];

    /// <summary>Receives each warning. A trainer process prints it, and its parent relays the line.</summary>
    public Action<string> Warned { get; init; } = text => Console.Error.WriteLine($"fedactors: {text}");

    /// <summary>Whether the trainer has a process of its own, whose memory it may manage.</summary>
    public bool OwnsProcess { get; init; } = true;

    public Network Network { get => field ?? throw NotStarted(); private set; }

    public NetworkTensors Tensors { get => field ?? throw NotStarted(); private set; }

    private NormalisationLayers Normalisation => new(Network.Module, Tensors);

    private NetworkProbe Probe => new(Tensors, _sample!) { BatchSize = _batchSize };

    public (TrainerMessage.Ready Ready, float[] First) Start(TrainerMessage.Start start)
    {
        var context = new NetworkContext(start);
        (_start, _isAtNode) = (start, start.IsAlone);
        try
        {
            Device chosen = TorchDevice.Choose(device, Warn);
            random.manual_seed(start.Seed);
            Network = source.Create(start, context, chosen);
            _sample ??= start.Features > 0 ? SentExamples.Sample(start) : LoadSites(start, context);
            (_picture, _hasNoLabel, _batchSize) = (start.Picture, start.HasNoLabel == true, start.BatchSize);
            Tensors = SelectTensors();
            var first = new float[Tensors.Length];
            Tensors.Save(first);
            if (_sample is null)
            {
                return (AddTensors(Describe(start)), first);
            }

            Network = ColourProbe.Fit(Network, start.Picture);
            if (Network.Loop is not { Evaluates: true })
            {
                Network = _scored = Probe.Fit(Network, start, Warn);
            }
            else if (!_hasNoLabel)
            {
                _scored = Probe.TryFit(Network, start);
            }

            // Probing may have changed buffers, and the run can still ask for their initial values.
            Tensors.Load(first);
            return (AddTensors(Describe(start)), first);
        }
        catch (ObjectDisposedException error) when (_sample is not null && UserFault.Explain(error, Network) is { } explained)
        {
            throw explained;
        }
        catch (Exception error)
        {
            throw new TrainerException(TorchError.Describe(error), isOver: false)
            {
                NeedsSettings = start.IsTrial && context.HasReadSettings,
                Cause = error,
            };
        }
    }

    public string? TrainOnly(IReadOnlyList<string> trained, float[] first)
    {
        Tensors.Load(first);
        Tensors = new NetworkTensors(Network.Module, trained);
        return PrivacyFlaw();
    }

    public void Take(TrainerMessage.Examples about, float[] features, float[] answers) =>
        Take(about, SentExamples.CopyFrom(features, about.Features), answers);

    public void Take(TrainerMessage.Examples about, FetchRows fetch, float[] answers)
    {
        if (_sets.Count == 0 && OwnsProcess)
        {
            // Return the copies of the initial model to the system before libtorch allocates the memory for training.
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }

        _sets[about.Set] = new SentExamples(about, fetch, answers)
        {
            Picture = _picture, HasNoLabel = _hasNoLabel, ExpandsGrey = Network.ExpandsGrey,
        };
    }

    public TrainerMessage.Trained Train(
        TrainerMessage.Train task, float[] model, float[] anchor, float[]? correction, Span<float> result, TrainerTurn turn)
    {
        TrainerMessage.Trained trained = RunTask(task, model, anchor, correction, result, turn);
        if (_state is null)
        {
            return trained;
        }

        foreach (string name in Tensors.ListChangedBuffers(_state.Kept))
        {
            Warn($"{name} changes in training and is not sent, because it is too large or float32 cannot hold it. Each task "
                + "begins with its initial values, and model files are incomplete");
        }

        return trained with { Unsaved = UnsavedFields.List(Network.Module) };
    }

    private TrainerMessage.Trained RunTask(
        TrainerMessage.Train task, float[] model, float[] anchor, float[]? correction, Span<float> result, TrainerTurn turn)
    {
        IExamples examples = task.Set > 0 ? _sets[task.Set] : SiteOf(task.Centre).Train;
        if (task.HeldOut is { } heldOut)
        {
            examples = new SelectedExamples(examples, [.. Enumerable.Range(0, examples.Count).Except(heldOut)]);
        }

        using IDisposable? frozen = task.Frozen is { } names ? Tensors.FreezeFor(names) : null;
        using var memory = DeviceMemory.Enforce(task, Network, Tensors);
        if (Network.Loop is { } loop)
        {
            CustomTraining.Require(loop, task);
            using DisposeScope outer = NewDisposeScope();
            BeginTask(task, model, turn);
            GradientTerms? terms = CreateTerms(task, anchor, correction);
            task = task with { Site = NameSite(task.Centre, task.Site) };
            GradientRecord? record = task.Reweights ? new(Tensors) : null;
            try
            {
                return new LoopTraining(Network, Tensors, examples, task, turn) { Terms = terms, Gradients = record, Warn = Warn }
                    .Run(loop, model, result);
            }
            catch (Exception error) when (error is not (ShareableException or OperationCanceledException))
            {
                throw Describe(error);
            }
        }

        CustomTraining.Require(Network.Module, task);
        int batch = LocalSteps.BatchOf(task, examples.Count);
        try
        {
            using DisposeScope scope = NewDisposeScope();
            int rowsMin = task.ExamplePrivacy is null ? RowsMinOf(task, examples.Count, model) : 1;
            TeacherTargets? teacher = AskTeacher(task, examples, anchor, rowsMin);
            BeginTask(task, model, turn);
            if (task.ExamplePrivacy is not null)
            {
                using var hidden = new PrivateTraining(Network.Following(task.BatchMax ?? 0), Tensors, examples, task);
                return hidden.Run(result, turn);
            }

            bool mayBeAdaptive = Network.Module is ICustomOptimizer || task.Optimizer != LocalOptimizer.Sgd;
            using var training = new LocalSteps(Network, Tensors, examples, task)
            {
                Terms = CreateTerms(task, anchor, correction),
                RowsMin = rowsMin,
                Teacher = teacher,
                Gradients = task.Reweights && mayBeAdaptive ? new(Tensors) : null,
            };
            TrainerMessage.Trained trained = training.Run(result, turn);
            return trained with { IsAdaptive = training.Gradients?.Reweight(model, result) ?? false };
        }
        catch (Exception error) when (error is not (ShareableException or OperationCanceledException))
        {
            // libtorch has no exception type for a failed allocation, so every failure names the setting.
            throw Describe(error, $", on a batch of up to {batch} examples (training.batch-size)");
        }
    }

    public (TrainerMessage.Evaluated Result, float[] Answers) Evaluate(TrainerMessage.Evaluate asked, float[] model)
    {
        try
        {
            Tensors.Load(model);
            NetworkTrainer? fresh = asked.IsFresh ? LoadFresh(asked.File) : null;
            random.manual_seed(0);
            IExamples examples = FindExamples(asked);
            if (fresh is not null)
            {
                return fresh.Score(asked, examples);
            }

            if (asked.WantsLabels)
            {
                int outputs = _scored is null ? 0 : Probe.OutputOfPair(_scored).Length;
                return (new() { Examples = examples.Count, Classes = outputs }, SiteOf(asked.Centre).ReadClasses());
            }

            if (asked.WantsInputsOf is { } layer)
            {
                float[] inputs = LayerInputs.Collect(Network.Module, layer, () => Pass(asked, examples));
                return (new() { Examples = examples.Count }, inputs);
            }

            if (!asked.WantsStatistics)
            {
                return Score(asked, examples);
            }

            TrainerMessage.Evaluate pass = asked with { WantsAnswers = false, WantsOnlyLoss = true };
            float[] statistics = StatisticsPass.Run(Normalisation, examples, asked.BatchSize, batch => Score(pass, batch));
            return (new() { Examples = examples.Count }, statistics);
        }
        catch (Exception error) when (error is not ShareableException)
        {
            throw Describe(error);
        }
    }

    public void Dispose() => Network.Module.Dispose();

    /// <summary>
    /// Returns a trainer whose new module has this one's tensors, or those of a file. It is left to the garbage collector,
    /// because a user's modules may share a static part.
    /// </summary>
    private NetworkTrainer LoadFresh(string? file)
    {
        var fresh = new NetworkTrainer(source, device) { SiteNames = SiteNames, Warned = _ => { }, _sample = _sample };

        // Whoever loads the file has another random seed.
        fresh.Start(_start! with { Seed = _start.Seed + 1 });
        if (file is not null)
        {
            fresh._state!.LoadModel(new WeightsFile(file));
            return fresh;
        }

        TensorFile tensors = _state!.ToFile(_state.All.Select(entry => entry.Name));
        fresh._state!.Load(new WeightsFile(tensors, "the trained module"), fresh._state.All);
        return fresh;
    }

    private (TrainerMessage.Evaluated Result, float[] Answers) Score(TrainerMessage.Evaluate asked, IExamples examples)
    {
        Network limited = Network.Following(asked.BatchSize);
        if (Network.Loop is { Evaluates: true } loop)
        {
            string site = NameSite(asked.Centre, asked.Site);
            return new LoopEvaluation(limited, examples, site) { WantsOnlyLoss = asked.WantsOnlyLoss }
                .Run(loop, _scored?.Following(asked.BatchSize), asked.WantsAnswers);
        }

        return Measurement.Of(limited, examples, asked.WantsAnswers);
    }

    /// <summary>Passes each example through the network exactly once.</summary>
    private void Pass(TrainerMessage.Evaluate asked, IExamples examples)
    {
        Network limited = Network.Following(asked.BatchSize);
        if (Network.Loop is { Evaluates: true } loop)
        {
            new LoopEvaluation(limited, examples, NameSite(asked.Centre, asked.Site)).Pass(loop);
            return;
        }

        Measurement.Of(limited, examples, wantsAnswers: false);
    }

    private Exception Describe(Exception error, string circumstances = "") => (Exception?)UserFault.Explain(error, Network)
        ?? new InvalidOperationException(TorchError.Describe(error) + circumstances, error);

    private string NameSite(int site, string? given) =>
        SiteNames.ElementAtOrDefault(site) ?? given ?? (site < 0 ? "all sites" : $"site {site}");

    private IExamples FindExamples(TrainerMessage.Evaluate asked)
    {
        if (asked.Set > 0)
        {
            return _sets[asked.Set];
        }

        if (asked.Rows is { } rows)
        {
            return new SelectedExamples(SiteOf(asked.Centre).Train, rows);
        }

        return asked.IsTraining ? SiteOf(asked.Centre).Train : SiteOf(asked.Centre).Test!;
    }

    private void BeginTask(TrainerMessage.Train task, float[] model, TrainerTurn turn)
    {
        Tensors.Load(model);
        Tensors.BeginTraining();
        turn.Stepped = task.FreezesStatistics ? Normalisation.AlternateWithStored() : null;

        // Seed nodes know the task's random seed, and code that makes the update itself may add privacy noise to it.
        bool isSecret = _isAtNode && (Network.Loop is not null || Network.Module is ICustomLoss or ICustomOptimizer);
        random.manual_seed(isSecret ? BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))) : task.Seed);
    }

    private GradientTerms? CreateTerms(TrainerMessage.Train task, float[] anchor, float[]? correction)
    {
        Tensor? centre = task.Proximal == 0 ? null : OnDevice(anchor), shift = correction is null ? null : OnDevice(correction);
        return centre is null && shift is null ? null : new GradientTerms(centre, task.Proximal, shift);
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
        return new TeacherTargets(Network.Following(task.BatchSize).Following(task.BatchMax ?? 0), examples, rows, classes);
    }

    private void Warn(string text)
    {
        if (_warnings.Add(text))
        {
            Warned(text);
        }
    }

    private static InvalidOperationException NotStarted() => new("The trainer must receive Start before any other request.");

    private Tensor OnDevice(float[] vector) => HostMemory.TensorOf(vector, vector.Length).to(Network.Device);

    /// <summary>A negative index stands for all sites. A node loads only its own site's data.</summary>
    private OwnExamples SiteOf(int centre) => centre < 0 && _sites.Count > 1
        ? new OwnExamples(new PooledExamples([.. _sites.Values.Select(site => site.Train)]), Test: null)
        : _sites.GetValueOrDefault(centre) ?? _sites.Values.Single();

    /// <summary>Returns null if only the initial model is needed, because this machine may have no data.</summary>
    private IExamples? LoadSites(TrainerMessage.Start start, NetworkContext context)
    {
        if (start.NeedsOnlyModel)
        {
            bool loadsData = Network.Loop is { LoadsData: true } || Network.Module is ICustomData;
            return loadsData ? null : throw new ArgumentException(NetworkSource.NoData);
        }

        foreach (int site in start.IsAlone ? [start.Centre] : Enumerable.Range(0, start.Centres))
        {
            _sites[site] = LoadSite(site, start, context) is { Train.Count: > 0 } loaded ? loaded
                : throw new ArgumentException($"LoadData returns no training examples for site {site}");
        }

        return _sites.Values.DistinctBy(site => site.Test is { Count: > 0 }).Count() == 1
            ? SiteOf(start.Centre).Train
            : throw new ArgumentException("LoadData must return test examples for all sites or for none");
    }

    private OwnExamples LoadSite(int site, TrainerMessage.Start start, NetworkContext context)
    {
        random.manual_seed(start.Seed + site + 1);
        if (GivenSites is not null)
        {
            return GivenSites[site];
        }

        LoadingSite? known = start.LoadingSites?.ElementAtOrDefault(site);
        context = known is null ? context : context.ForSite(known);
        if (Network.Loop is { LoadsData: true } loop)
        {
            int number = known?.Number ?? site;
            random.manual_seed(start.Seed + number + 1);
            (utils.data.Dataset train, utils.data.Dataset? test) = loop.LoadData(number, context);
            return OwnExamples.From(train, test);
        }

        // A module gets its settings in its constructor, so each rehearsed site needs an instance, which its data may refer to.
        bool needsOwnModule = known is not null && !start.IsAlone;
        nn.Module? own = needsOwnModule ? source.Create(start, context, Network.Device).Module : null;
        random.manual_seed(start.Seed + site + 1);
        return (own ?? Network.Module) is ICustomData data
            ? OwnExamples.From(data.LoadData(site))
            : throw new ArgumentException(NetworkSource.NoData);
    }

    private TrainerMessage.Ready Describe(TrainerMessage.Start start) => new()
    {
        Protocol = TrainerMessage.Protocol,
        Software = $"TorchSharp {typeof(torch).Assembly.GetName().Version?.ToString(3)} on "
            + (Network.Device.type != DeviceType.CPU ? $"{Network.Device}"
                : get_num_threads() > 1 ? $"the CPU with {get_num_threads()} threads" : "the CPU"),
        Parameters = Tensors.Shapes,
        ExamplePrivacyFlaw = PrivacyFlaw(),
        ParameterOrder = Tensors.ParameterOrder,
        MixesRows = Network.MixesRows,
        MayHaveLoader = Network.Loop is not null,
        Examples = _sites.Count == 0 ? [] : [.. Enumerable.Range(0, start.Centres).Select(site => SiteOf(site).Train.Count)],
        HasTests = _sites.Values.Any(site => site.Test is { Count: > 0 }),
        TestsPerSite = _sites.Count > 1,
        SelectsRows = true,
        MeasuresStatistics = true,
        MeasuresInputs = true,
    };

    private int RowsMinOf(TrainerMessage.Train task, int rows, float[] model)
    {
        int batch = LocalSteps.BatchOf(task, rows), part = LocalSteps.PartOf(task, batch);
        if (_needsTwoRows is null && (part == 1 || batch % part == 1 || rows % batch % part == 1))
        {
            Tensors.Load(model);
            _needsTwoRows = Probe.NeedsTwoRows(Network);
            if (_needsTwoRows == true && part > 1)
            {
                Warn("a batch of one row is skipped, because batch normalisation needs two");
            }
        }

        if (_needsTwoRows != true)
        {
            return 1;
        }

        return part > 1 ? 2 : throw new ShareableException("batch normalisation cannot train on one example at a time. Set "
            + "training.batch-size to 2 or more, and give each site at least two examples");
    }

    private string? PrivacyFlaw() =>
        Network.Device.type != DeviceType.CPU ? "they are computed on the CPU, so they need training.device = cpu"
        : Network.Module is ICustomLoss or ICustomOptimizer || Network.Loop is not null || _sample is not SentExamples
            ? "it has its own loss, optimizer or data"
        : ClippedGradients.FlawOf(Network, Tensors, () => Probe.OutputOfPair(Network))
            ?? (Network.MixesRows ? "it mixes the examples of a batch" : null);
}
