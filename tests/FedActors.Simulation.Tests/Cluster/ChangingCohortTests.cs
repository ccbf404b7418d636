using System.Runtime.InteropServices;
using FedActors.Core.Identity;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Devices;
using FedActors.Simulation.Faults;
using FedActors.Simulation.Scenarios;
using FedActors.Simulation.Workloads;

namespace FedActors.Simulation.Tests.Cluster;

public sealed class ChangingCohortTests
{
    private const int Sites = 5, Sums = 60, Last = Sites - 1;

    private const long All = (1 << Sites) - 1, WithoutLast = All >> 1;

    private readonly List<RoundRecord> _records = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Run_continues_without_a_site_and_takes_it_back(bool isMasked)
    {
        long[] sums = ReadSums(Play(Among(isMasked), World(TestWorld.At(10, FaultKind.CentreCrash, Last, duration: 30))));

        Assert.Equal([All, WithoutLast, All], sums.Where((sum, at) => at == 0 || sum != sums[at - 1]));
        RoundRecord left = _records.First(record => record.IsRegrouping);
        Assert.Equal(new ClientId(Last), left.Cohort[Assert.Single(left.Dropouts)]);
    }

    [Fact]
    public void Run_waits_for_a_site_of_the_core_and_gives_it_all_its_work()
    {
        SimulatedComputation computation = WithStraggler(20) with { Core = [new(2), new(3), new(Last)] };

        long[] sums = ReadSums(Play(computation, World(TestWorld.At(10, FaultKind.CentreCrash, Last, duration: 100))));

        Assert.Equal([All], sums.Distinct());
        Assert.DoesNotContain(_records, record => record.IsRegrouping);
    }

    [Theory]
    [InlineData(20, 8)]
    [InlineData(40, 16)]
    public void Straggler_stays_in_every_sum_with_less_work(int slowdown, int stride)
    {
        Assert.Equal([All], ReadSums(Play(WithStraggler(slowdown), World())).Distinct());
        Assert.Equal([1, 1, 1, 1, stride], _records[^1].Attendance!.Cohort.Select(seat => seat.Stride));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    public void Site_with_a_fixed_delay_gets_its_work_back(int seconds)
    {
        ClusterOptions world = World();
        var delay = TimeSpan.FromSeconds(seconds);
        var delayed = new FleetSite { Name = $"{Last}", Machine = new() { Overhead = delay, Speed = 10_000 } };
        world = world with { Fleet = new() { Sites = [delayed] }, Devices = world.Devices with { DurationSigma = 0.02 } };

        Play(Among(isMasked: true), world);

        Assert.InRange(_records.Count(record => !record.IsRegrouping && record.Attendance!.Cohort[Last].Stride > 1), 3, 9);
        Assert.Equal(1, _records[^1].Attendance!.Cohort[Last].Stride);
    }

    [Fact]
    public void Site_that_misses_a_stated_deadline_is_left_out_and_tried_ever_less_often()
    {
        ClusterOptions world = World();
        world = world with { Run = world.Run with { IsAutoPaced = false, Deadline = TimeSpan.FromSeconds(5) } };

        Assert.Equal([WithoutLast], ReadSums(Play(WithStraggler(20), world)).Distinct());
        Assert.InRange(_records.Count(record => record.Stragglers.Count > 0), 2, 4);
    }

    [Theory]
    [InlineData(0.7)]
    [InlineData(2)]
    [InlineData(7)]
    public void Site_that_keeps_leaving_and_returning_cannot_stall_the_run(double period)
    {
        TimeSpan calm = Play(Among(isMasked: true), World()).Elapsed;

        SimulatedOutcome disturbed = Play(Among(isMasked: true), World([.. Flap(period)]));

        Assert.Equal(Sums, ReadSums(disturbed).Length);
        Assert.InRange(disturbed.Elapsed / calm, 0.9, 2);
    }

    [Fact]
    public void Site_that_keeps_leaving_and_returning_cannot_keep_a_run_alive()
    {
        Fault[] deaths = [.. Enumerable.Range(0, 2).Select(site => TestWorld.At(3, FaultKind.CentreCrash, site, duration: 1e6))];

        SimulatedOutcome outcome = Play(WithStraggler(20), World([.. deaths, .. Flap(period: 7)]));

        Assert.Equal(RunEndReason.WaitExpired, outcome.Outcome.End.Reason);
    }

    [Theory]
    [InlineData(2, -60)]
    [InlineData(2, 0)]
    [InlineData(3, 0)]
    [InlineData(2, 0.05)]
    [InlineData(3, 0.05)]
    public void Each_shift_has_its_turn_even_if_both_seem_present_at_the_change(int firstShift, double overlapSeconds)
    {
        TimeSpan shift = TimeSpan.FromMinutes(10), overlap = TimeSpan.FromSeconds(overlapSeconds);
        Cue[] Alternate(int site) => site < firstShift
            ? [new Cue(CueKind.DropOut, site).AtTime(shift + overlap), new Cue(CueKind.Return, site).AtTime(2 * shift)]
            : [new Cue(CueKind.Join, site).AtTime(shift), new Cue(CueKind.DropOut, site).AtTime((2 * shift) + overlap)];
        ClusterOptions world = World();
        world = world with
        {
            Run = world.Run with { MembersMin = 1, MembersExpected = Sites, ShiftMin = 1, WaitMax = 3 * shift },
            Cues = [.. Enumerable.Range(0, Sites).SelectMany(Alternate)],
        };

        long first = (1 << firstShift) - 1;
        Assert.Equal([All - first, first], ReadSums(Play(Among(isMasked: true), world)).Distinct());
    }

    private static IEnumerable<Fault> Flap(double period) =>
        Enumerable.Range(0, 400).Select(turn => TestWorld.At(5 + (turn * period), FaultKind.CentreCrash, Last, period / 2));

    private static long[] ReadSums(SimulatedOutcome simulated)
    {
        Assert.True(simulated.Outcome.Result is not null, simulated.Outcome.End.Detail);
        return MemoryMarshal.Cast<byte, long>(simulated.Outcome.Result)[1..].ToArray();
    }

    private static SimulatedComputation Among(bool isMasked) => new(new RollCall(), Sites, site => new OwnBit(site), isMasked)
    {
        Core = [], Names = [.. Enumerable.Range(0, Sites).Select(site => $"{site}")], RowsOf = _ => 100,
    };

    private static SimulatedComputation WithStraggler(int slowdown) =>
        Among(isMasked: true) with { RowsOf = site => site.Value == Last ? 100 * slowdown : 100 };

    private static ClusterOptions World(params Fault[] faults)
    {
        ClusterOptions world = TestWorld.Options(Sites, Sites, 1, faults);
        return world with
        {
            Run = world.Run with { UploadsMin = 3, MembersMin = Sites, IsAutoPaced = true, WaitMax = TimeSpan.FromMinutes(3) },
        };
    }

    private SimulatedOutcome Play(SimulatedComputation computation, ClusterOptions world) => SimulatedQueries.Run(
        world, computation, (_, happened) => _records.AddRange(happened is RunEvent.RoundCommitted done ? [done.Record] : []),
        TestContext.Current.CancellationToken);

    private sealed class OwnBit(ClientId site) : IQueryAnswerer
    {
        public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation) => [1L << site.Value];
    }

    /// <summary>Its state is the announced cohort's bits, followed by all sums. Each sum must equal its cohort.</summary>
    private sealed class RollCall : IQuerySource
    {
        public byte[] Start() => BitConverter.GetBytes(All);

        public Query? Ask(ReadOnlyMemory<byte> state) => state.Length > Sums * sizeof(long)
            ? null
            : new Query(state.ToArray(), 1) { IsSampled = true, IsScoring = state.Length == Sums * sizeof(long) };

        public byte[] Update(ReadOnlyMemory<byte> state, ReadOnlyMemory<long> total)
        {
            Assert.Equal(BitConverter.ToInt64(state.Span), total.Span[0]);
            return [.. state.Span, .. BitConverter.GetBytes(total.Span[0])];
        }

        public byte[] Regroup(ReadOnlyMemory<byte> state, IReadOnlyList<Attendee> cohort) =>
            [.. BitConverter.GetBytes(cohort.Sum(each => 1L << (each.Site[0] - '0'))), .. state.Span[sizeof(long)..]];

        public byte[] Finish(ReadOnlyMemory<byte> state) => state.ToArray();
    }
}
