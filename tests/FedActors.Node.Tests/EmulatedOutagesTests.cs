using FedActors.Configuration.Options;
using FedActors.Daemon;
using FedActors.Node.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

public sealed class EmulatedOutagesTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public EmulatedOutagesTests() => File.WriteAllText(_file, "node.seeds = [\"https://localhost:1\"]\ndata.source = blobs\n");

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task A_node_serves_between_its_outages_until_it_stops_itself()
    {
        NodeOptions options = NodeProgram.Read(_file, ["node.emulate={joins=5s, outages=[\"20s..30s\", \"1m..2m\"]}"]);
        var time = new JumpingTime();
        using var stop = new StopRequest();
        List<double> changes = [];
        async Task<HostExit> ServeAsync(NodeSetup setup)
        {
            changes.Add(time.Now.TotalSeconds);
            if (time.Now >= TimeSpan.FromMinutes(2))
            {
                setup.Stop.Ask("the seed node refuses", HostExit.Refused);
                return HostExit.Refused;
            }

            await setup.Stop.Requested;
            changes.Add(time.Now.TotalSeconds);
            return HostExit.Done;
        }

        HostExit exit = await new EmulatedOutages(new(options, NullLogger.Instance, stop) { Time = time }, ServeAsync).RunAsync();

        Assert.Equal([5, 20, 30, 60, 120], changes);
        Assert.Equal((HostExit.Refused, "the seed node refuses"), (exit, (await stop.Requested).Reason));
    }

    /// <summary>Every timer is due at once, and moves the clock.</summary>
    private sealed class JumpingTime : TimeProvider
    {
        public TimeSpan Now { get; private set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Now += dueTime;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
