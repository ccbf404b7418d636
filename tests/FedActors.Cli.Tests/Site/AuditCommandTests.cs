using System.Text.Json;
using FedActors.Cli.Failures;
using FedActors.Sites.Records;
using static FedActors.Cli.Tests.Site.SiteCommandTests;
using static FedActors.Cli.Tests.Site.TestSite;

namespace FedActors.Cli.Tests.Site;

public sealed class AuditCommandTests : IDisposable
{
    private readonly TestSite _site = new();

    private string LogFile => SiteLog.PathIn(_site.State);

    public void Dispose() => _site.Dispose();

    [Fact]
    public void An_export_has_the_entries_of_one_project_in_each_format()
    {
        SiteLogEntry asked = Release(0, "first", "asked") with { Event = SiteLogEvent.Request, Kind = "run", By = "anna" };
        _site.Log(asked with { Project = "heart" }, asked with { Run = "other", Project = "lung" }, Release(1, "first", "sent"),
            Release(2, "other", "not ours"), asked, Release(3, "first", "the name has recurred"));

        Assert.Equal("""
            2020-03-01 09:00:00 UTC  request   project heart, run first, by anna: asked (run)
            2020-03-01 09:01:00 UTC  release   project heart, run first: sent (column-sums)

            """, Audit("--project", "heart").Output);
        Says(Audit("--project", "heart", "--csv", "-").Output, "values,project,by\n", ",heart,anna\n", ",heart,\n");
        Assert.Equal(6, JsonElement.Parse(Audit("--json").Output).GetProperty("entries").GetArrayLength());
        Says(Audit("--project", "haert").Errors, "Projects in the log: heart, lung");
    }

    [Fact]
    public void Old_and_cut_off_lines_are_sound_and_any_change_of_any_line_is_found()
    {
        _site.Log();
        File.WriteAllText(LogFile, $"{JsonSerializer.Serialize(Release(0, "old", "é"), SiteJson.Default.SiteLogEntry)}\n");
        Says(Verify().Output, "the last 1 of 1 lines are not chained", "sound");
        _site.Log(Release(1, "a", new string('é', 9000)));
        File.AppendAllText(LogFile, "{\"time\":\"2020-");
        _site.Log([.. Enumerable.Range(1, 3).Select(round => Release(2, "a", "update") with { Round = round })]);
        Assert.Equal(ExitCode.Done, Verify().Code);

        string[] lines = File.ReadAllLines(LogFile);
        for (int at = 0; at < lines.Length; at++)
        {
            string changed = lines[at].Replace("2020-", "2021-", StringComparison.Ordinal);
            Assert.NotNull(HashChain.Check([.. lines[..at], changed, .. lines[(at + 1)..]]).BrokenAt);
            Assert.NotNull(HashChain.Check([.. lines[..at], lines[0], .. lines[at..]]).BrokenAt);
            Assert.Equal(at < lines.Length - 1, HashChain.Check([.. lines[..at], .. lines[(at + 1)..]]).BrokenAt is not null);
        }

        File.WriteAllLines(LogFile, [.. lines[..3], .. lines[4..]]);
        Says(Verify().Output, "breaks at line 4", "DAMAGED");
        Assert.Equal(ExitCode.BadInput, Audit().Code);
    }

    [Fact]
    public void A_noted_head_shows_that_the_log_was_shortened()
    {
        _site.Log(Release(0, "a", "one"), Release(1, "a", "two"));
        string head = $"{JsonElement.Parse(Verify("--json").Output).GetProperty("logs")[0].GetProperty("head")}";
        _site.Log(Release(2, "a", "three"));
        Assert.Equal(ExitCode.Done, Verify("--head", head).Code);

        File.WriteAllLines(LogFile, File.ReadAllLines(LogFile)[..1]);
        Assert.Equal(ExitCode.BadInput, Verify("--head", head).Code);
    }

    [Fact]
    public void A_crash_while_the_buffer_is_emptied_does_not_break_the_chain()
    {
        _site.Log(Release(0, "a", "one"), Release(1, "a", "two"));
        byte[] whole = File.ReadAllBytes(LogFile);
        File.WriteAllBytes(
            LogBuffer.PathOf(LogFile), [.. BitConverter.GetBytes(0L), .. BitConverter.GetBytes((long)whole.Length), .. whole]);
        File.WriteAllBytes(LogFile, whole[..20]);
        Says(Verify().Output, "at line 2", "sound");
    }

    private CliOutcome Audit(params string[] options) => CliProcess.Run(_site.Kit, ["audit", "--kit", _site.Kit, .. options]);

    private CliOutcome Verify(params string[] options) => CliProcess.Run(_site.Kit, ["verify", "--site", _site.Kit, .. options]);
}
