using System.Collections.Concurrent;
using FedActors.Core.Edges;
using FedActors.Core.Policy;
using FedActors.Core.Queries;
using FedActors.Core.Training;
using FedActors.Core.Vectors;
using FedActors.Daemon.Nodes;
using FedActors.Federation.Tasks;
using FedActors.Network.Client;
using FedActors.Network.Wire;

namespace FedActors.Actors.Tests.Kit;

/// <summary>The leader's end of a session. The model is one number, and the site's update is always 1.</summary>
/// <param name="connected">Receives this session once its client has started.</param>
internal sealed class PlayedSession(string run, Action<object> connected) : ISessionGuard, IClientPort, ITrainer
{
    /// <summary>The name of a run whose session fails after its client has started.</summary>
    public const string Unconnectable = "unconnectable";

    private readonly BlockingCollection<object> _sent = [];
    private readonly TaskCompletionSource _withdrawn = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Action<LinkEvent> _observe = null!;
    private IInbox<ClientInput> _client = null!;

    public NodeTask Training => new(this, ModelShape.Flat(1));

    public string Run => run;

    public Task Closed => _withdrawn.Task;

    public MetricsPolicy Metrics => MetricsPolicy.Of(null);

    public long Examples => 10;

    public bool HasEvaluated { get; private set; }

    /// <summary>Sends a task, and returns the update that the site uploads.</summary>
    public float[] Train(int round)
    {
        var key = new TaskKey(new RoundNumber(round), 1, 0);
        var task = new ClientMessage.TrainTask(key, Sha256Digest.Of([0f]), 1, new(), TimeSpan.FromHours(1));
        _client.Tell(new ClientInput.FromAggregator(task));
        return Expect<LocalUpdate.Ready>().Values;
    }

    public void Refuse(string reason) =>
        _observe(new LinkEvent.Refused(new Uri("https://localhost"), new Refusal(reason, "the test says so", Retryable: true)));

    public void Withdraw() => _withdrawn.SetResult();

    /// <summary>Returns the site's next message of that type, and skips the others.</summary>
    public T Expect<T>()
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        return _sent.GetConsumingEnumerable(patience.Token).OfType<T>().First();
    }

    TrainingOutcome ITrainer.Train(
        TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        update[0] = 1;
        return new TrainingOutcome.Trained(Examples, Steps: 1, TrainLoss: 1, GlobalModel: null);
    }

    ITrainer ISessionGuard.Protect(ITrainer trainer) => trainer;

    LocalCentre ISessionGuard.CreateCentre(ITrainer trainer) => new(trainer);

    GuardedClient ISessionGuard.Open(NodeLinkOptions options, IQueryAnswerer? answerer, Action<LinkEvent> observe)
    {
        _observe = observe;
        var machine = new ClientMachine(new ClientId(0), Examples, new ClientOptions { HeartbeatInterval = TimeSpan.Zero });
        return new GuardedClient(machine, this, Finished: null, KeepReceipt: null);
    }

    void ISessionGuard.Connect(IInbox<ClientInput> client)
    {
        _client = client;
        connected(this);
        if (run == Unconnectable)
        {
            throw new IOException("the state cannot be read");
        }
    }

    Task ISessionGuard.EvaluateAsync() => Task.FromResult(HasEvaluated = true);

    Task ISessionGuard.ReportEvaluatedAsync() => Task.CompletedTask;

    ValueTask IAsyncDisposable.DisposeAsync() => ValueTask.CompletedTask;

    void IClientPort.Send(AggregatorMessage message) => _sent.Add(message);

    void IClientPort.Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo) =>
        replyTo.Tell(new ClientInput.Fetched(key, model, new ModelVector(ModelShape.Flat(1))));

    void IClientPort.Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo)
    {
        replyTo.Tell(new ClientInput.Uploaded(key));
        _sent.Add(update);
    }

    // Transfers are synchronous, and this site keeps no results of its own.
    void IClientPort.Cancel(TaskKey key) { }

    void ISessionGuard.Observe(ClientEffect effect) { }

    void ISessionGuard.TakeFollowUp(FollowUpQuery query) => throw new NotSupportedException();

    void ISessionGuard.Decline(NodeFailure failure) => throw new NotSupportedException();

    void ISessionGuard.Decline(Exception fault) => throw new NotSupportedException();

    void ISessionGuard.DeclineModel(string refusal) => throw new NotSupportedException();

    string ISessionGuard.ExplainModel(string refusal) => refusal;
}
