using FedActors.Configuration;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Cuts and queues at the first of five sites, whose task takes 100 s while the others need about a second.</summary>
public sealed class SilentLinkTests
{
    private const string Slow = "overhead = 100s", Masked = "aggregation.encryption=secagg", Auto = "run.deadline=auto";

    [Theory]
    [InlineData("run.late=refuse")]
    [InlineData(Auto)]
    [InlineData(Masked)]
    [InlineData(Masked, Auto)]
    public void A_short_silence_at_any_moment_costs_no_work(params string[] settings)
    {
        var random = new Random(1);
        foreach (string kind in (string[])["cut", "deaf", "mute", "queue"])
        {
            foreach (int at in (int[])[2, random.Next(3, 95), 98])
            {
                Played run = Play(Slow, [Fault(kind, at, random.Next(6, 21)), .. settings]);
                Assert.True((run.Rows[0].Counted, run.Summary.FailedAttempts) == (5, 0), $"{kind} at {at} s");
            }
        }
    }

    [Theory]
    [InlineData(5, "10m", 30, 41)]
    [InlineData(80, "10m", 180, 191)]
    [InlineData(80, "2m", 120, 121)]
    public void The_wait_grows_with_the_work_at_stake_and_ends_at_the_deadline(int at, string deadline, int from, int to)
    {
        Played run = Play(Slow, Fault("cut", at, 9999), $"run.deadline={deadline}");
        Assert.InRange(run.Rows[0].ClosedSeconds, from, to);
        Assert.Equal((4, "link"), (run.Rows[0].Counted, First(run).Cause));
    }

    [Fact]
    public void A_killed_node_is_noticed_at_once_and_is_absent()
    {
        Played run = Play($"{Slow}, outages = [\"50s..\"]", "network.queue=4s");
        Assert.InRange(run.Rows[0].ClosedSeconds, 50, 51);
        Assert.Equal("absence", First(run).Cause);
    }

    [Theory]
    [InlineData("run.silence-max=15s")]
    [InlineData("run.suspicion.pause-min=3s")]
    [InlineData("run.reconnect-grace=0.5s")]
    public void A_timeout_that_is_set_applies_even_with_its_usual_value_and_after_submission(string setting)
    {
        Assert.InRange(Play(Slow, Fault("cut", 10, 20), setting).Rows[0].ClosedSeconds, 13, 19);
        var set = TabularSettings.Reader.ReadText(setting, "set");
        var unset = TabularSettings.Reader.ReadText("", "unset");
        Assert.Equal(unset.Configuration, set.Configuration);
        Assert.Equal(set.Run.AdaptiveTimeouts, Submitted(EffectiveConfiguration.Json(set)));
        Assert.Equal(AdaptiveTimeouts.All, Submitted(EffectiveConfiguration.Json(unset)));

        static AdaptiveTimeouts Submitted(string json) => TabularSettings.Reader.ReadText(json, "submitted").Run.AdaptiveTimeouts;
    }

    [Fact]
    public void A_site_whose_heartbeats_queue_behind_its_upload_is_alive_under_a_short_timeout() =>
        Assert.Equal(5, Play("upload = 50", "network.queue=20s", "run.silence-max=3s").Rows[0].Counted);

    [Theory]
    [InlineData("null", 5)]
    [InlineData("5s", 4)]
    public void Keys_that_queue_behind_the_download_are_awaited_unless_the_timeout_is_set(string timeout, int counted) =>
        Assert.Equal(
            counted, Play("download = 50", Masked, "network.queue=8s", $"aggregation.stage-timeout={timeout}").Rows[0].Counted);

    [Theory]
    [InlineData("run.deadline=1m")]
    [InlineData(Auto, "run.deadline-max=1m")]
    public void A_site_that_trickles_holds_the_round_no_longer_than_the_deadline(params string[] settings)
    {
        Played run = Play("upload = 1", ["network.queue=4s", .. settings]);
        Assert.InRange(run.Rows[0].ClosedSeconds, 60, 61);
        Assert.Equal("link", First(run).Cause);
    }

    [Theory]
    [InlineData("cut", "link")]
    [InlineData("crash", "absence")]
    public void A_return_shows_whether_the_link_or_the_process_had_failed(string kind, string cause)
    {
        SiteShare site = First(Play("speed = 1000", Fault(kind, 2, 26), "run.rounds=30", "run.silence-max=5s"));
        Assert.Equal((true, cause), (site.Counted > 2, site.Cause));
    }

    [Fact]
    public void Rounds_before_a_site_joined_are_not_missed()
    {
        SiteShare site = First(Play("speed = 1000, joins = 25s", "run.rounds=30"));
        Assert.InRange(site.Counted, 1, 14);
        Assert.Equal((0, false), (site.Missed, site.IsLeftOut));
        Assert.Contains("joined after", First(Play("joins = 0.5s")).Finding);
    }

    private static SiteShare First(Played run) => run.Summary.Centres!.Participation![0];

    private static string Fault(string kind, int at, int seconds) =>
        $"faults.script=[{{ at = {at}s, kind = centre-{kind}, centre = 0, duration = {seconds}s }}]";

    private static Played Play(string machine, params string[] settings)
    {
        string others = string.Join(", ", Enumerable.Range(1, 4).Select(site => $"{{ name = s{site}, speed = 1000 }}"));
        return Played.Of("fleet",
        [
            $"fleet.sites=[{{ name = s0, {machine} }}, {others}]", "run.rounds=1", "run.deadline=10m", "training.clip-norm=10",
            .. settings,
        ]);
    }
}
