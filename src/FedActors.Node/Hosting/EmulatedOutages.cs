namespace FedActors.Node.Hosting;

/// <summary>Stops and starts a node inside its process, at the times in <c>node.emulate</c>.</summary>
/// <param name="serve">Runs the node until its setup's stop is requested.</param>
internal sealed class EmulatedOutages(NodeSetup setup, Func<NodeSetup, Task<HostExit>> serve)
{
    // A timer cannot wait for much longer.
    private static readonly TimeSpan DelayMax = TimeSpan.FromDays(30);

    private readonly MachineProfile _machine = setup.Options.Emulate;
    private readonly long _began = setup.Time.GetTimestamp();

    private TimeSpan Now => setup.Time.GetElapsedTime(_began);

    public async Task<HostExit> RunAsync()
    {
        while (!setup.Stop.IsRequested)
        {
            if (_machine.IsUpAt(Now))
            {
                await ServeUntilOutageAsync();
                continue;
            }

            // A host must not wait for a node that is down on purpose.
            setup.Started?.Invoke();
            setup.Log.Event(LogLevel.Information, "emulation", "node.emulate keeps this node offline for now");
            await WaitUntilAsync(isUp: true);
        }

        return (await setup.Stop.Requested).Exit;
    }

    private async Task ServeUntilOutageAsync()
    {
        using var stop = new StopRequest();
        Task<HostExit> serving = serve(setup with { Stop = stop });
        await Task.WhenAny(serving, stop.Requested, WaitUntilAsync(isUp: false));
        bool hasStoppedItself = stop.IsRequested;
        (string reason, HostExit exit) = setup.Stop.IsRequested
            ? await setup.Stop.Requested
            : ("an outage in node.emulate begins", HostExit.Done);
        stop.Ask(reason, exit);
        if (hasStoppedItself)
        {
            (reason, exit) = await stop.Requested;
            setup.Stop.Ask(reason, exit);
        }

        await serving;
    }

    /// <summary>Also returns when the process is asked to stop.</summary>
    private async Task WaitUntilAsync(bool isUp)
    {
        for (TimeSpan now = Now; _machine.IsUpAt(now) != isUp && !setup.Stop.IsRequested; now = Now)
        {
            TimeSpan delay = _machine.ListChanges().Select(change => change.At - now).Where(left => left > TimeSpan.Zero)
                .Append(DelayMax).Min();
            await Task.Delay(delay, setup.Time, setup.Stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
