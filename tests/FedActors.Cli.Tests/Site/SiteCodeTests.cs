using FedActors.Sites.Records;
using static FedActors.Cli.Tests.Site.SiteCommandTests;

namespace FedActors.Cli.Tests.Site;

public sealed class SiteCodeTests : IDisposable
{
    private readonly TestSite _site = new("policy.approval = automatic");

    public void Dispose() => _site.Dispose();

    [Fact]
    public void The_difference_is_from_the_last_version_that_a_person_has_approved()
    {
        static string Script(string last) => $"far = 0{new string('\n', 9)}if far:\n{last}\n";
        string approved = _site.Bring("one", Script("    send()")).Code!.Digest[..12];
        Assert.Equal("", _site.Run("approve", approved).Errors);
        _site.Bring("two", Script("unread()"));
        _site.Bring("three", Script("send()"), binary: "other.bin");

        string pending = _site.Run("pending").Output;

        Says(pending, $"last approved version, {approved}", "-     send()", "11 + send()", "not verified",
            "1 file cannot be read");
        Assert.Matches("new .*binary, unreadable.*other.bin\n.*changed .*train.py\n.*removed .*weights.bin", pending);
        Assert.DoesNotMatch(@"far = 0|unread\(", pending);
        Says(_site.Run("code", "three", "--all").Output, "1 + far = 0");
    }

    [Fact]
    public void Source_cannot_move_the_cursor_reorder_text_or_hide_a_line()
    {
        _site.Bring("one", "a = '\e[2K\u202e\u009b\U000E0041\u3164' # note\rhidden()");
        string shown = _site.Run("code", "one").Output;
        Says(shown, @"'\u001b[2K\u202e\u009b\U000e0041\u3164'", "2 + hidden()");
        Assert.DoesNotMatch("[^ -~\n]", shown);
    }

    [Fact]
    public void Padding_cannot_make_a_line_look_removed()
    {
        _site.Bring("one", $"{"a = 1",-72}      - send()");
        Says(_site.Run("code", "one").Output, "\n    > +       - send()");
    }

    [Fact]
    public void Only_a_rejection_of_the_digest_stops_admitted_code()
    {
        string digest = _site.Bring("one", "pass").Code!.Digest;
        _site.Run("approve", "one");
        _site.Bring("two", "pass");

        Says(_site.Run("reject", "two").Errors, $"To stop them, reject {digest[..12]}");
        Assert.Equal([digest], new Approvals(_site.State).ApprovedCode());
        _site.Run("reject", digest[..12]);
        Assert.Empty(new Approvals(_site.State).ApprovedCode());
    }

    [Fact]
    public void Long_code_is_never_shown_in_part_and_can_be_written_to_a_folder()
    {
        string script = string.Concat(Enumerable.Range(0, 20_000).Select(line => $"x{line} = 1\n"));
        _site.Bring("one", script);

        Assert.Matches("weights.bin\nTo read it: .*site code", _site.Run("pending").Output);
        Says(_site.Run("code", "one").Output, "20000 + x19999");
        _site.Run("code", "one", "--to", "copy");
        Assert.Equal(script, File.ReadAllText(Path.Combine(_site.Kit, "copy", "train.py")));
    }

    [Fact]
    public void Trust_needs_an_approved_project_and_is_shown_and_logged()
    {
        SiteRecords.Read(Path.Combine(_site.Kit, "node.conf"), [])
            .Offer(new("heart", "A purpose", [new("anna", "01"), new("bruno", "02")], new DateOnly(2099, 1, 1)));
        Says(_site.Run("trust", "heart").Errors, "has approved no project named heart");
        _site.Run("approve", "heart");
        Says(_site.Run("trust", "heart", "--person", "carl").Errors, "expected one of anna, bruno");

        _site.Run("trust", "heart");
        _site.Run("distrust", "heart", "--person", "anna");

        Says(_site.Run("pending").Output, "Code that bruno (key 02) signs");
        Assert.Contains(SiteLog.Read(_site.State),
            entry => entry.Summary.Contains("anna (key 01) or bruno", StringComparison.Ordinal));
    }
}
