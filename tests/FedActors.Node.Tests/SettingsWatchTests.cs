using FedActors.Analyses.Primitive;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

/// <summary>Tests a node whose file is edited while it runs.</summary>
public sealed class SettingsWatchTests : IDisposable
{
    private readonly ChangingSites _sites = new("");
    private readonly List<string> _lines = [];
    private readonly SiteContext _site;
    private readonly SettingsWatch _watch;

    public SettingsWatchTests()
    {
        _site = _sites.Open("a");
        Directory.CreateDirectory(_site.Options.State);
        _watch = SettingsWatch.Start(_site, new Lines(_lines));
    }

    public void Dispose() => _sites.Dispose();

    [Fact]
    public void A_permission_applies_to_the_next_run_and_not_to_an_active_one()
    {
        using SiteRun active = Review("first");
        _sites.Set("a", "node.policy.permissions = [own-sums]");
        using SiteRun next = Review("second");

        Assert.Equal((false, true), (active.Rules.PermitsOwnSums, next.Rules.PermitsOwnSums));
        Assert.Same(_site.Ledgers.Rows(active.Options), _site.Ledgers.Rows(next.Options));
        Assert.StartsWith("node.policy.permissions changed", Assert.Single(_lines));
    }

    [Fact]
    public void A_new_threshold_waits_for_the_active_runs_and_then_reaches_the_ledgers()
    {
        using SiteRun active = Review("first");
        ulong[] rows = active.Data!.Fingerprints;
        _sites.Set("a", "node.policy.cell-min = 50");

        Assert.Equal(DeclineCause.Busy, Review("second").Refusal?.Cause);
        Assert.True(_site.Ledgers.Rows(_site.Options).IsSafeAlone(rows, filter: null));
        _watch.Release("first");
        using SiteRun next = Review("second");
        Assert.False(_site.Ledgers.Rows(next.Options).IsSafeAlone(rows, filter: null));
    }

    [Fact]
    public void A_data_setting_applies_to_a_table_that_was_read_before()
    {
        using SiteRun before = Review("first");
        _sites.Set("a", "data.csv.spellings { age = years }");
        using SiteRun after = Review("second");

        Assert.Contains(before.Data!.Study!.Table.Columns, column => column.Name == "age");
        Assert.Contains(after.Data!.Study!.Table.Columns, column => column.Name == "years");
    }

    [Fact]
    public void A_broken_file_declines_runs_until_it_is_corrected()
    {
        _sites.Set("a", "node.policy.permissions = [everything]");

        Assert.Contains("node.policy.permissions", Review("first").Refusal?.ForSite);
        Assert.Contains("declines new runs", Assert.Single(_lines));
        _sites.Set("a", "node.policy.permissions = [expressions]");
        using SiteRun part = Review("first");
        Assert.Equal((true, SitePermissions.Expressions), (part.IsAccepted, part.Rules.Permissions));
    }

    [Fact]
    public void A_setting_that_needs_a_restart_is_named_once_and_not_applied()
    {
        _sites.Set("a", "node.runs-max = 1");

        Assert.Null(_watch.Refresh() ?? _watch.Refresh());
        Assert.Equal(16, _site.Options.RunsMax);
        Assert.Matches("^node.runs-max changed.*restarts", Assert.Single(_lines));
    }

    [Fact]
    public void Every_change_of_the_policy_is_logged_with_both_values()
    {
        Edit("node.policy.approval = manual");
        Edit("node.policy.approval = null");
        Edit("node.policy.approval = manual");

        const string Changed = "node.policy.approval changed; the new settings apply to later runs";
        const string Stricter = $"{Changed} (old value: \"automatic\"; new value: \"manual\")";
        Assert.Equal([Stricter, $"{Changed} (old value: \"manual\"; new value: \"automatic\")", Stricter], _lines);
    }

    [Fact]
    public void A_change_that_is_undone_while_it_waits_is_logged_twice()
    {
        using SiteRun active = Review("first");
        Edit("node.policy.cell-min = 50");
        Edit("node.policy.cell-min = 40");
        Edit("node.policy.cell-min = null");

        Assert.Collection(_lines,
            line => Assert.EndsWith($"have ended (old value: {active.Rules.CellMin}; new value: 50)", line),
            line => Assert.EndsWith("have ended (old value: 50; new value: 40)", line),
            line => Assert.EndsWith($"later runs (old value: 40; new value: {active.Rules.CellMin})", line));
    }

    [Fact]
    public void A_change_while_the_node_was_stopped_is_logged_at_the_next_start_only()
    {
        Edit("node.policy.approval = manual");
        _sites.Set("a", "node.policy.approval = automatic");
        _lines.Clear();

        SettingsWatch.Start(_sites.Open("a"), new Lines(_lines));
        SettingsWatch.Start(_sites.Open("a"), new Lines(_lines));

        Assert.Equal(
            ["node.policy.approval changed while the node was stopped (old value: \"manual\"; new value: \"automatic\")"],
            _lines);
    }

    [Fact]
    public void A_new_data_set_is_logged_with_its_own_rules_and_without_its_password()
    {
        Edit("node.data-sets.heart { source = sql, policy.cell-min = 1, "
            + "sql { driver = postgresql, query = q, connection = one1 } }");
        Edit("node.data-sets.heart.sql.connection = two2");

        Assert.Contains(_lines, line => line.StartsWith("node.data-sets.heart.policy.cell-min")
            && line.EndsWith("new value: 1)"));
        Assert.StartsWith("node.data-sets.heart.sql.connection changed", _lines[^1]);
        string stored = File.ReadAllText(Path.Combine(_site.Options.State, "settings.json"));
        Assert.DoesNotMatch("one1|two2", string.Concat(_lines) + stored);
    }

    private void Edit(string setting)
    {
        _sites.Set("a", setting);
        _watch.Refresh();
        _watch.Refresh();
    }

    private SiteRun Review(string run)
    {
        var description = RunDescription.Of(ChangingSites.ReadRun(run, ChangingSites.Analysis));
        return _watch.Review(
            run, run, description, site => new RunReview(site, run, NullLogger.Instance).Examine(run, description));
    }

    private sealed class Lines(List<string> lines) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            lines.Add(formatter(state, exception));
    }
}
