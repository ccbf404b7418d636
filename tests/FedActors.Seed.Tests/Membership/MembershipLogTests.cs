using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Records;
using FedActors.Core.Rounds;
using FedActors.Daemon.Logging;
using FedActors.Network.Server;
using FedActors.Seed.Membership;
using Microsoft.Extensions.Logging;

namespace FedActors.Seed.Tests.Membership;

/// <summary>What a seed node logs of its nodes, which it reviews every second.</summary>
public sealed class MembershipLogTests : IDisposable
{
    private static readonly ClientId Anna = new(0);

    private readonly List<LogEntry> _entries = [];
    private readonly Dictionary<ClientId, (string Name, Departure? Departure, Instant AskedAt)> _nodes = [];
    private readonly Dictionary<ClientId, RunMembership> _inRuns = [];
    private readonly MembershipBook _book = new();
    private readonly MembershipLines _lines;
    private readonly HostLog _log;
    private Instant _now, _readyAt;
    private bool _hasActiveRun, _isFrozen;

    public MembershipLogTests() => _lines = new MembershipLines(_log = new HostLog(_entries.Add));

    private string[] Shown => [.. _entries.Where(entry => entry.Level >= LogLevel.Information).Select(entry => entry.Text)];

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData("Goodbye", "anna has left: its node was stopped; 0 nodes")]
    [InlineData("Disconnected", "anna is gone: its connection ended; 0 nodes")]
    [InlineData("Silent", "anna is gone: its node no longer responds; 0 nodes")]
    public void Without_a_run_an_arrival_a_departure_and_a_return_are_each_logged_once(string departure, string line)
    {
        SetAnna(null, seconds: 60);
        SetAnna(Enum.Parse<Departure>(departure), seconds: 60);
        SetAnna(null, seconds: 60);

        Assert.Equal(["anna is connected; 1 node", line, "anna is connected again; 1 node"], Shown);
    }

    [Fact]
    public void What_a_run_has_logged_is_not_logged_again_and_the_time_after_it_is_covered()
    {
        _hasActiveRun = true;
        SetAnna(null, seconds: 4);
        HearRun(isMember: true, seconds: 60);
        HearRun(isMember: false, seconds: 0);
        SetAnna(Departure.Disconnected, seconds: 60);
        SetAnna(null, seconds: 4);
        HearRun(isMember: true, seconds: 60);
        Assert.Empty(Shown);

        (_hasActiveRun, _inRuns[Anna]) = (false, _inRuns[Anna] with { HasRunEnded = true });
        SetAnna(Departure.Goodbye, seconds: 1);
        Assert.Equal(["anna has left: its node was stopped; 0 nodes"], Shown);
    }

    [Fact]
    public void A_frozen_node_whose_connection_outlasts_its_place_in_the_run_has_neither_returned_nor_departed_again()
    {
        _hasActiveRun = true;
        SetAnna(null, seconds: 2);
        HearRun(isMember: true, seconds: 5);
        _isFrozen = true;
        HearRun(isMember: false, seconds: 40);
        SetAnna(Departure.Silent, seconds: 60);

        Assert.Empty(Shown);
    }

    [Fact]
    public void A_node_that_the_active_run_does_not_take_in_is_logged_too()
    {
        _hasActiveRun = true;
        SetAnna(null, seconds: 60);

        Assert.Equal(["anna is connected; 1 node"], Shown);
    }

    [Fact]
    public void A_run_that_needs_long_to_prepare_still_logs_its_nodes_alone()
    {
        (_hasActiveRun, _readyAt) = (true, _now + TimeSpan.FromSeconds(40));
        SetAnna(null, seconds: 42);
        HearRun(isMember: true, seconds: 60);

        Assert.Empty(Shown);
    }

    [Fact]
    public void A_thousand_nodes_are_counted_instead_of_named()
    {
        for (int site = 0; site < 1000; site++)
        {
            _nodes[new ClientId(site)] = ($"site-{site}", null, _now);
            Pass(site % 250 == 0 ? 1 : 0);
        }

        Pass(seconds: 60);

        Assert.Equal(MembershipLines.LinesMax + 1, Shown.Length);
        Assert.StartsWith("further nodes in the last 10 s: 980 connected and 0 gone; 1000 nodes", Shown[^1]);
        Assert.Equal(1000, _entries.Count(entry => entry.Name == "node-arrived"));
    }

    [Fact]
    public void A_long_gap_between_two_readings_of_the_clock_is_a_standstill()
    {
        var watch = new StandstillWatch(() => _now);
        _now += TimeSpan.FromMinutes(1);
        watch.Start();
        foreach (double gap in (double[])[0.25, 0.9, 45, 0.25])
        {
            _now += TimeSpan.FromSeconds(gap);
            watch.Now();
        }

        Assert.Equal(TimeSpan.FromSeconds(45), Assert.Single(watch.All).Length);
    }

    private void SetAnna(Departure? departure, int seconds)
    {
        _nodes[Anna] = ("anna", departure, _nodes.GetValueOrDefault(Anna).AskedAt);
        Pass(seconds);
    }

    private void HearRun(bool isMember, int seconds)
    {
        _inRuns[Anna] = new RunMembership(isMember, _now);
        Pass(seconds);
    }

    private void Pass(int seconds)
    {
        for (int second = 0; second < seconds; second++)
        {
            _now += TimeSpan.FromSeconds(1);
            foreach ((ClientId site, var node) in _nodes.Where(node => node.Value.Departure is null && !_isFrozen).ToArray())
            {
                _nodes[site] = node with { AskedAt = _now };
            }

            IEnumerable<SeenNode> seen = _nodes.Select(node => new SeenNode(new SiteName(node.Value.Name, node.Key), default)
            {
                Departure = node.Value.Departure, SinceLastRequest = _now - node.Value.AskedAt,
            });
            List<MembershipChange> changes = _book.Review(_now, seen, _inRuns, _hasActiveRun ? _readyAt : null);
            _lines.Write(_now, changes, _book.Count);
        }
    }
}
