using FedActors.Configuration.Options;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Execution;
using FedActors.Core.Lifecycle;
using FedActors.Core.Policy;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Core.Training;
using FedActors.Daemon.Nodes;
using FedActors.Federation.Tasks;
using FedActors.Network.Client;
using FedActors.Network.Wire;

namespace FedActors.EndToEnd.Tests.Runtime;

/// <summary>A site's module and guard that know no tables and no rules. The site joins every run, and withholds nothing.</summary>
/// <param name="beforeTask">Called on the training thread with each task's round.</param>
internal sealed class OpenGuard(NodeOptions options, NodeTasks tasks, Action<int, CancellationToken> beforeTask)
    : ISiteModule, ISiteGuard, IRunGuard, ISessionGuard, ITrainer
{
    private NodeTask _task = null!;
    private PeerTransport _transport = null!;
    private NodeLink _link = null!;

    public string? Run => null;

    public Task Closed { get; } = new TaskCompletionSource().Task;

    public MetricsPolicy Metrics => MetricsPolicy.Of(null);

    public long Examples => _task.Trainer.Examples;

    void ISiteModule.Prepare() => _task = tasks.Create(options);

    ISiteGuard ISiteModule.StartGuard(PeerTransport transport, KitRefresh refreshKit)
    {
        _transport = transport;
        return this;
    }

    RunServices ISiteGuard.Follow(IRunHost host) => new(
        this, Steps: [], Serve: () => host.RunSessionAsync(new(Step: null, options, new SessionWork.Training(_task)), this));

    Task<ConcurrentRunList> ISiteGuard.ListRunsAsync(int known, CancellationToken cancellation) =>
        new SeedClient(_transport, options.Seeds).ConcurrentRunsAsync(known, cancellation);

    PartInput.Opened IRunGuard.Open() => new(HasTask: true);

    GuardedClient ISessionGuard.Open(NodeLinkOptions link, IQueryAnswerer? answerer, Action<LinkEvent> observe)
    {
        _link = new NodeLink(link, _transport, observe);
        var capabilities = new Capabilities(1, 1L << 30, [options.Federation.TrainerKind]);
        var machine = new ClientMachine(tasks.Number, Examples, options.Federation.Clients, capabilities);
        return new GuardedClient(machine, _link, Finished: null, KeepReceipt: null);
    }

    void ISessionGuard.Connect(IInbox<ClientInput> client) => _link.Start(client);

    ITrainer ISessionGuard.Protect(ITrainer trainer) => this;

    LocalCentre ISessionGuard.CreateCentre(ITrainer trainer) => new(trainer);

    TrainingOutcome ITrainer.Train(
        TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        beforeTask(task.Round.Value, cancellation);
        return _task.Trainer.Train(task, model, update, cancellation);
    }

    ValueTask IAsyncDisposable.DisposeAsync() => _link.DisposeAsync();

    // This site keeps no log and no results of its own.
    Task ISiteGuard.RefreshAsync(ConcurrentRunList? list, CancellationToken cancellation) => Task.CompletedTask;

    Task ISiteGuard.FinishAsync(CancellationToken cancellation) => Task.CompletedTask;

    void IRunGuard.Close(PartEnd end) { }

    void IRunGuard.CheckAcceptance() { }

    void ISessionGuard.Observe(ClientEffect effect) { }

    Task ISessionGuard.EvaluateAsync() => Task.CompletedTask;

    Task ISessionGuard.ReportEvaluatedAsync() => Task.CompletedTask;

    string ISessionGuard.ExplainModel(string refusal) => refusal;

    // A seed node without a module announces nothing, and this site declines nothing.
    Task<Announcement?> IRunGuard.AskAsync(int known, CancellationToken cancellation) => throw new NotSupportedException();

    Task<Announcement?> IRunGuard.TellConsideringAsync(CancellationToken cancellation) => throw new NotSupportedException();

    Task<Announcement?> IRunGuard.TellDecisionAsync(CancellationToken cancellation) => throw new NotSupportedException();

    Task IRunGuard.AwaitChangeAsync(CancellationToken cancellation) => throw new NotSupportedException();

    Task<PartInput.Reviewed> IRunGuard.ReviewAsync(Announcement step) => throw new NotSupportedException();

    Task IRunGuard.DeclineAsync(Announcement step, Exception error) => Task.FromException(error);

    void IRunGuard.ForgetRun(Announcement end) => throw new NotSupportedException();

    void IRunGuard.Yield() => throw new NotSupportedException();

    void ISessionGuard.TakeFollowUp(FollowUpQuery query) => throw new NotSupportedException();

    void ISessionGuard.Decline(NodeFailure failure) => throw new NotSupportedException();

    void ISessionGuard.Decline(Exception fault) => throw new NotSupportedException();

    void ISessionGuard.DeclineModel(string refusal) => throw new NotSupportedException(refusal);
}
