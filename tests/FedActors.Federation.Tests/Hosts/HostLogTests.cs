using System.Text.Json;
using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Daemon;
using FedActors.Daemon.Logging;
using Microsoft.Extensions.Logging;

namespace FedActors.Federation.Tests.Hosts;

public sealed class HostLogTests
{
    [Fact]
    public void Lines_for_people_name_what_went_wrong_and_cannot_steer_a_terminal()
    {
        string written = Written(new LogOptions(), log => log.Event(LogLevel.Warning, "trouble", "node \u001b[31mred\nX"));
        Assert.Matches(@"^\d\d:\d\d:\d\d warning: node  \[31mred X\n$", written);
    }

    [Fact]
    public void Lines_for_programs_are_one_object_each_with_its_fields()
    {
        string written = Written(new LogOptions { Format = LogFormat.Json }, log => log.Event(LogLevel.Information, "round", "round 3", ("round", 3), ("loss", double.NaN), ("site", "a\"b")));
        using JsonDocument line = JsonDocument.Parse(written);
        Assert.Equal("round", line.RootElement.GetProperty("event").GetString());
        Assert.Equal(3, line.RootElement.GetProperty("round").GetInt32());
        Assert.Equal(JsonValueKind.Null, line.RootElement.GetProperty("loss").ValueKind);
        Assert.Equal("a\"b", line.RootElement.GetProperty("site").GetString());
    }

    [Fact]
    public void Entries_of_a_concurrent_run_name_it_in_the_text_and_in_a_field()
    {
        string written = Written(new LogOptions { Format = LogFormat.Json }, log => log.ForRun("quick").Event(LogLevel.Information, "round", "round {3}"));
        using JsonDocument line = JsonDocument.Parse(written);
        Assert.Equal("[quick] round {3}", line.RootElement.GetProperty("text").GetString());
        Assert.Equal("quick", line.RootElement.GetProperty("run").GetString());
        Assert.Equal("info", line.RootElement.GetProperty("level").GetString());
    }

    [Fact]
    public void What_matters_less_than_asked_for_is_not_written() =>
        Assert.Empty(Written(new LogOptions { Level = LogVerbosity.Error }, log => log.Event(LogLevel.Warning, "trouble", "x")));

    [Fact]
    public void A_reader_that_does_not_read_holds_nobody_up()
    {
        using var stuck = new StuckWriter();
        var log = new HostLog(new LogOptions(), stuck, TimeProvider.System);
        for (int i = 0; i < 10_000; i++)
        {
            log.Event(LogLevel.Information, "x", "x");
        }

        stuck.Release.Set();
        log.Dispose();
        // The bound is the queue, the line being written, and up to two notices of dropped lines (two if the writer started
        // with a full queue).
        Assert.InRange(stuck.Lines, 1, 4096 + 3);
    }

    [Fact]
    public void A_full_disk_costs_lines_which_one_notice_counts()
    {
        using var disk = new FullWriter(refused: "full");
        using (var log = new HostLog(new LogOptions(), disk, TimeProvider.System))
        {
            Array.ForEach(["before", "full", "full", "full", "after", "later"],
                text => log.Event(LogLevel.Information, "x", text));
        }

        Assert.Equal(
            ["before", "warning: this log could not be written, and has lost 3 lines: No space left", "after", "later"],
            $"{disk}".Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ', 2)[1]));
    }

    [Fact]
    public void A_run_is_told_in_one_line_a_round_and_one_for_whoever_comes_and_goes()
    {
        string[] lines = Written(new LogOptions(), log =>
        {
            var run = new RunLines(log, client => $"site-{client.Value}", 5);
            run.Observe(new Instant(0), new RunEvent.MemberJoined(new ClientId(2), new Incarnation(1), 1));
            run.Observe(new Instant(0), new RunEvent.SlotEnded(new TaskKey(new RoundNumber(1), 1, 0), new ClientId(2), SlotOutcome.Counted, null));
            run.Observe(new Instant(0), new RunEvent.RoundFailed(new RoundNumber(1), 1, "nobody came"));
            run.Observe(new Instant(0), new RunEvent.MemberLeft(new ClientId(2), new Incarnation(1), 0, "its session ended"));
        }).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Collection(
            lines,
            line => Assert.EndsWith("site-2 joined; 1 node", line, StringComparison.Ordinal),
            line => Assert.Contains("warning: round 1, attempt 1 failed", line, StringComparison.Ordinal),
            line => Assert.EndsWith("site-2 is gone: its session ended; it counts as a dropout; 0 nodes", line, StringComparison.Ordinal));
    }

    [Fact]
    public void What_keeps_a_round_from_its_commit_is_told_at_first_when_it_changes_and_ever_more_rarely()
    {
        const string Full = "The disk is full.", Lost = "The connection was lost. It is tried again.";
        string[] Told(params (int Second, string? Reason)[] events) => Written(new LogOptions(), log =>
        {
            var run = new RunLines(log, client => $"{client}", 5);
            foreach ((int second, string? reason) in events)
            {
                run.Observe(new Instant(0) + TimeSpan.FromSeconds(second), reason is null
                    ? new RunEvent.RoundCommitted(Records.Make(1, new Epoch(1), null)) : new RunEvent.JournalTrouble(new RoundNumber(1), reason));
            }
        }).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        // At 0, 10, 30, 70, 150, 310 and 630 s, then every ten minutes.
        Assert.Equal(7 + 4, Told([.. Enumerable.Range(0, 3600).Select(second => (second, (string?)Full))]).Length);
        Assert.EndsWith("round 1 is not committed yet, because the write to the store failed: The connection was lost. It is tried again.", Told((0, Full), (1, Lost), (2, Lost))[^1], StringComparison.Ordinal);
        Assert.Equal(3, Told((0, Full), (1, null), (2, Full)).Length);
    }

    [Fact]
    public void A_rounds_line_tells_sites_that_declined_from_those_that_vanished() => Assert.Contains("  dropouts 1  declined 1  ", Written(new LogOptions(), log =>
    {
        var run = new RunLines(log, client => $"{client}", 5);
        run.Observe(default, new RunEvent.SlotEnded(new TaskKey(new RoundNumber(1), 1, 1), new ClientId(4), SlotOutcome.Declined, "policy: masks"));
        run.Observe(default, new RunEvent.RoundCommitted(Records.Make(1, new Epoch(1), null) with { Stragglers = [], Dropouts = [0, 1] }));
    }), StringComparison.Ordinal);

    [Fact]
    public void A_site_that_declines_round_after_round_is_named_at_first_and_ever_more_rarely()
    {
        string[] lines = Written(new LogOptions(), log =>
        {
            var run = new RunLines(log, client => $"site-{client.Value}", 5);
            for (int round = 1; round <= 101; round++)
            {
                run.Observe(new Instant(0) + TimeSpan.FromSeconds(0.1 * round), new RunEvent.SlotEnded(new TaskKey(new RoundNumber(round), 1, 0), new ClientId(2), SlotOutcome.Declined, "policy: cohort-min"));
            }
        }).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Collection(
            lines,
            line => Assert.EndsWith("warning: round 1: site-2 declined: policy: cohort-min", line, StringComparison.Ordinal),
            line => Assert.EndsWith("warning: round 101: site-2 declined: policy: cohort-min (repeated 99 times)", line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--confg x", "unknown argument '--confg'")]
    [InlineData("--config", "--config needs a value")]
    [InlineData("--set rounds", "expected path=value")]
    public void Mistake_on_the_command_line_is_named(string arguments, string piece) =>
        Assert.Contains(piece, Assert.Throws<ArgumentException>(() => HostArguments.Parse(arguments.Split(' '), "seed.conf")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_kit_names_the_configuration_in_it()
    {
        HostArguments arguments = HostArguments.Parse(["--kit", "kits/a", "--set", "run.rounds=3", "--set", "a=b", "--with-parent"], "seed.conf");
        Assert.Equal((Path.Combine("kits/a", "seed.conf"), true), (arguments.File, arguments.EndsWithParent));
        Assert.Equal(["run.rounds=3", "a=b"], arguments.Settings);
    }

    [Fact]
    public void Shorthands_need_no_quotes_of_their_own()
    {
        var shorthands = new Dictionary<string, string> { ["--listen"] = "seed-node.listen", ["--seed"] = "seed-node.seeds" };
        HostArguments arguments = HostArguments.Parse(["--listen", "0.0.0.0:7444", "--seed", "https://a:1", "--seed", "https://b:2"], "seed.conf", shorthands);
        SeedOptions options = TabularSettings.Reader.ReadSeed(new Hocon.ConfigSection(Hocon.HoconDocument.ParseText("", "seed.conf", new Hocon.Syntax.HoconParseOptions { Overrides = arguments.Settings })));
        Assert.Equal("0.0.0.0:7444", options.Listen);
        Assert.Equal(["https://a:1", "https://b:2"], options.Seeds);
    }

    private static string Written(LogOptions options, Action<HostLog> say)
    {
        var text = new StringWriter { NewLine = "\n" };
        using (var log = new HostLog(options, text, TimeProvider.System))
        {
            say(log);
        }

        return text.ToString();
    }

    private sealed class FullWriter(string refused) : StringWriter
    {
        public override void WriteLine(string? value) =>
            base.WriteLine(value!.EndsWith(refused, StringComparison.Ordinal) ? throw new IOException("No space left") : value);
    }

    private sealed class StuckWriter : StringWriter
    {
        public ManualResetEventSlim Release { get; } = new();

        public int Lines { get; private set; }

        public override void WriteLine(string? value)
        {
            Release.Wait();
            Lines++;
        }
    }
}
