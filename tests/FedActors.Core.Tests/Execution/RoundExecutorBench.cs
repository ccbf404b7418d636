using FedActors.Core.Aggregation;
using FedActors.Core.Edges;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Selection;
using FedActors.Core.Strategies;
using FedActors.Core.Training;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Execution;

/// <summary>An aggregator in virtual time with in-memory dependencies, and a log of its calls to them.</summary>
internal sealed class RoundExecutorBench : IRoundJournal, IModelStore, IClientLinks, IEvaluator, IUpdateStore
{
    private readonly Dictionary<Sha256Digest, ModelVector> _models = [];
    private RoundExecutor? _executor;

    public RoundExecutorBench() => Kit = NewKit();

    public static ModelVector Initial => new(ModelShape.Flat(2), [1, 2]);

    public ExecutorKit<RunInput> Kit { get; private set; }

    public List<string> Log { get; } = [];

    public List<RoundRecord> Records { get; } = [];

    public UpdateStore UpdateStore { get; } = new();

    public List<RunEnd> Ends { get; } = [];

    public List<Sha256Digest> Kept { get; } = [];

    /// <summary>Overrides for opening, appending and evaluating. Null selects the normal behaviour.</summary>
    public Func<Epoch>? OnOpen { get; set; }

    public Func<CommitOutcome?>? OnAppend { get; set; }

    public Action? OnEvaluate { get; set; }

    /// <summary>Replaces an update's body when it is read.</summary>
    public Func<IUpdateSource, IUpdateSource>? OnFind { get; set; }

    /// <summary>Called before a model is looked up.</summary>
    public Action? OnFindModel { get; set; }

    /// <summary>Whether models are overwritten in place. If so, the store keeps copies, as a file store would.</summary>
    public bool ClosesInPlace { get; init; }

    public Strategy Strategy { get; init; } = new FedAvg();

    public Func<RunWish>? Wish { get; init; }

    public int FoldInTurnMax { get; init; } = 1000;

    public int Finds { get; private set; }

    public RunOptions Options { get; set; } = new()
    {
        RunId = "hosted",
        Seed = 3,
        RoundsMax = 1,
        CohortSize = 2,
        UploadsMin = 2,
        SilenceMax = TimeSpan.Zero,
        RetryDelay = TimeSpan.FromSeconds(1),
        UpdateValueMax = 8,
    };

    public RoundExecutorBench Spawn()
    {
        var machine = new RunMachine(Options, Strategy, new UniformSampler(), default);
        var ports = new AggregatorPorts
        {
            Lead = TakeLease,
            Journal = this,
            Models = this,
            UpdateStore = this,
            Links = this,
            Strategy = Strategy,
            ServerVectors = this,
            InitialModel = () => Initial,
            Wish = Wish,
            ClosesInPlace = ClosesInPlace,
            FoldInTurnMax = FoldInTurnMax,
            Evaluator = this,
            Clock = () => new Instant(Kit.Now.Ticks / TimeSpan.TicksPerMicrosecond),
            Observe = (_, happened) => Log.Add(happened.GetType().Name),
            Ended = Ends.Add,
        };
        Kit = _executor is null ? Kit : NewKit();
        _executor = new RoundExecutor(machine, ports, TrainingAggregation.For(Options, ports));
        Kit.Turn(() => _executor.Begin(Kit));
        Kit.RunUntilIdle();
        return this;
    }

    /// <summary>The exception that ended the executor, or null while it is running.</summary>
    public Exception? Cause => Kit.Fatal;

    public RoundExecutorBench Tell(RunInput input)
    {
        Kit.Tell(input);
        Kit.RunUntilIdle();
        return this;
    }

    public RoundExecutorBench Joins(int clients) => Tell(new RunInput.Population(clients, _ => 10));

    /// <summary>Stores an update's body and offers it for the client's slot in this attempt.</summary>
    public RoundExecutorBench Offers(int client, float[] values, int round = 1, int attempt = 1, bool withBody = true)
    {
        Sha256Digest digest = Sha256Digest.Of(values);
        if (withBody)
        {
            UpdateStore.Put(new ClientId(client), digest, values);
        }

        var key = new TaskKey(new RoundNumber(round), attempt, Slots[(client, round, attempt)]);
        return Tell(new RunInput.FromClient(new ClientId(client), new Incarnation(1), new AggregatorMessage.UpdateReady(key, new UpdateNote(digest, 10, 1, 0.5, null, null))));
    }

    public Dictionary<(int Client, int Round, int Attempt), int> Slots { get; } = [];

    private ExecutorKit<RunInput> NewKit() => new() { Take = input => _executor!.Take(input, Kit) };

    private Epoch TakeLease()
    {
        Log.Add("lease");
        return OnOpen?.Invoke() ?? new Epoch(1);
    }

    public CommitOutcome Append(RoundRecord record)
    {
        Log.Add("append");
        if (OnAppend?.Invoke() is { } outcome)
        {
            return outcome;
        }

        Records.Add(record);
        return CommitOutcome.Committed;
    }

    public bool IsLedIn(string runId, Epoch epoch)
    {
        Log.Add("who leads");
        return true;
    }

    public RoundRecord? Last(string runId)
    {
        Log.Add("read");
        return Records.Count == 0 ? null : Records[^1];
    }

    public IReadOnlyList<RoundRecord> Read(string runId, int from, int countMax) => [.. Records.Skip(from - 1).Take(countMax)];

    public Sha256Digest Put(ModelVector model)
    {
        Log.Add("put");
        Sha256Digest digest = ModelFile.Digest(model);
        _models[digest] = Copy(model);
        return digest;
    }

    public void Keep(Sha256Digest digest) => Kept.Add(digest);

    public ModelVector? Find(Sha256Digest digest)
    {
        Finds++;
        OnFindModel?.Invoke();
        return _models.TryGetValue(digest, out ModelVector? model) ? Copy(model) : null;
    }

    /// <summary>Creates a new aggregator process that shares only the store with this one.</summary>
    public RoundExecutorBench Successor()
    {
        var next = new RoundExecutorBench { Options = Options };
        next.Records.AddRange(Records);
        foreach ((Sha256Digest digest, ModelVector model) in _models)
        {
            next._models.Add(digest, model);
        }

        return next;
    }

    /// <summary>Deletes a model from the store.</summary>
    public void Lose(Sha256Digest digest) => Assert.True(_models.Remove(digest));

    private ModelVector Copy(ModelVector model) => ClosesInPlace ? new ModelVector(model.Shape, model.Values.ToArray()) : model;

    public void Send(ClientId client, Incarnation incarnation, ClientMessage message)
    {
        if (message is ClientMessage.TrainTask task)
        {
            Slots[(client.Value, task.Key.Round.Value, task.Key.Attempt)] = task.Key.Slot;
        }

        Log.Add(message is ClientMessage.Answer answer ? $"{answer.Outcome} -> {client.Value}" : $"{message.GetType().Name} -> {client.Value}");
    }

    public void SendToAll(ClientMessage message) => Log.Add($"{message.GetType().Name} -> all");

    IUpdateSource? IUpdateStore.Find(ClientId client, Sha256Digest digest) =>
        UpdateStore.Find(client, digest) is { } body ? OnFind?.Invoke(body) ?? body : null;

    void IUpdateStore.Drop(ClientId client, Sha256Digest digest) => UpdateStore.Drop(client, digest);

    void IUpdateStore.Drop(ClientId client) => UpdateStore.Drop(client);

    public Evaluation Evaluate(ReadOnlyMemory<float> model)
    {
        OnEvaluate?.Invoke();
        return new Evaluation(1, 0.5, null);
    }
}
