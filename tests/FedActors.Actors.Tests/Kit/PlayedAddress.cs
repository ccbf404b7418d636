using System.Collections.Concurrent;
using FedActors.Configuration.Options;
using FedActors.Core.Lifecycle;
using FedActors.Daemon.Nodes;
using FedActors.Node.Actors;

namespace FedActors.Actors.Tests.Kit;

/// <summary>The guard and the only step at one address. Whatever the node asks of them waits for the test's answer.</summary>
internal sealed class PlayedAddress(IRunHost host, NodeOptions options) : IRunGuard, ISiteStep
{
    public const string Train = "train";

    private readonly BlockingCollection<object> _calls = [];
    private readonly TaskCompletionSource<PartEnd> _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PartInput.Reviewed? _verdict;

    public IRunHost Host => host;

    public Task<PartEnd> Closed => _closed.Task;

    public PartState State => ((FollowedRun)host).Machine.State;

    /// <summary>Whether the node has made no call that the test has not yet taken.</summary>
    public bool IsQuiet => _calls.Count == 0;

    public Call<Announcement?> ExpectAsk(int known) => Expect<Announcement?>($"ask {known}");

    public Call<Announcement?> ExpectTold(Acceptance decision) => Expect<Announcement?>($"tell {decision}");

    public Call<PartInput.Reviewed> ExpectReview() => Expect<PartInput.Reviewed>("review");

    public PlayedSession ExpectSession() => Assert.IsType<PlayedSession>(Next());

    /// <summary>Returns once the node waits for a person at the site. The answer wakes it.</summary>
    public Call<bool> ExpectWait() => Expect<bool>("wait");

    PartInput.Opened IRunGuard.Open() => new();

    Task<Announcement?> IRunGuard.AskAsync(int known, CancellationToken cancellation) =>
        CallAsync<Announcement?>($"ask {known}", cancellation);

    Task<Announcement?> IRunGuard.TellConsideringAsync(CancellationToken cancellation) =>
        CallAsync<Announcement?>($"tell {Acceptance.Considering}", cancellation);

    Task<Announcement?> IRunGuard.TellDecisionAsync(CancellationToken cancellation) =>
        CallAsync<Announcement?>($"tell {_verdict!.Decision}", cancellation);

    Task IRunGuard.AwaitChangeAsync(CancellationToken cancellation) => CallAsync<bool>("wait", cancellation);

    async Task<PartInput.Reviewed> IRunGuard.ReviewAsync(Announcement step) =>
        _verdict = await CallAsync<PartInput.Reviewed>("review", host.Stopping);

    Task IRunGuard.DeclineAsync(Announcement step, Exception error) => Task.FromException(error);

    void IRunGuard.ForgetRun(Announcement end) => _verdict = null;

    // The test ends a session through its guard.
    void IRunGuard.CheckAcceptance() { }

    void IRunGuard.Yield() => throw new NotSupportedException();

    void IRunGuard.Close(PartEnd end) => _closed.SetResult(end);

    bool ISiteStep.Handles(Announcement step) => step.Stage == Train;

    async Task<StepOutcome> ISiteStep.RunAsync(Announcement step)
    {
        var session = new PlayedSession(step.Step, _calls.Add);
        await host.RunSessionAsync(new SessionPlan(step.Step, options, new SessionWork.Training(session.Training)), session);
        return new StepOutcome.AwaitNext();
    }

    private Task<T> CallAsync<T>(string name, CancellationToken cancellation)
    {
        var call = new Call<T>(name);
        _calls.Add(call, CancellationToken.None);
        return call.Task.WaitAsync(cancellation);
    }

    private Call<T> Expect<T>(string name)
    {
        object next = Next();
        Assert.Equal(name, $"{next}");
        return (Call<T>)next;
    }

    private object Next() => _calls.TryTake(out object? call, TimeSpan.FromMinutes(1)) ? call : throw new TimeoutException();

    internal sealed class Call<T>(string name) : TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public void Answer(T answer) => SetResult(answer);

        public override string ToString() => name;
    }
}
