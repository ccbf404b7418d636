namespace FedActors.Actors.Tests.Kit;

/// <summary>An actor whose executor is the test's function.</summary>
internal sealed class ScriptedActor : ExecutorActor<string>
{
    private readonly Action<string, IExecutorHost<string>> _take;

    public ScriptedActor(ActorLimits limits, Action<string, IExecutorHost<string>> take)
        : base(limits) => _take = take;

    private ScriptedActor(RunInbox<string> inbox, Action<string, IExecutorHost<string>> take)
        : base(inbox) => _take = take;

    /// <summary>Starts the actor at <c>/user/client/script</c>.</summary>
    public static RunInbox<string> Start(ActorTree tree, Action<string, IExecutorHost<string>> take, IWorkPool? work = null)
    {
        var inbox = new RunInbox<string>(new ActorLimits(work!, int.MaxValue, _ => { }), tree.Clients, "script", Wrap);
        tree.Clients.Add(inbox, () => new ScriptedActor(inbox, take));
        return inbox;
    }

    protected override void Take(string input) => _take(input, this);

    protected override void PostRestart(Exception reason) => Take("restarted");
}
