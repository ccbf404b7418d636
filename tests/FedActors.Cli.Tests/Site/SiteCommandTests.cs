using System.Text.Json;
using FedActors.Cli.Failures;
using FedActors.Cli.Site;
using FedActors.Core;
using FedActors.Sites.Records;
using FedActors.Sites.Terms;
using static FedActors.Cli.Tests.Site.TestSite;

namespace FedActors.Cli.Tests.Site;

public sealed class SiteCommandTests
{
    [Fact]
    public void A_pending_request_is_shown_in_words_and_the_printed_command_approves_it()
    {
        using var site = new TestSite();
        SiteRequest request = site.Submit(Request("heart", "age >= 18"));

        CliOutcome shown = site.Run("pending");
        Assert.Equal((0, ""), (shown.Code, shown.Errors));
        Says(shown.Output, "olga of the federation", "rows where age >= 18 (120 at present)", "predicts outcome from age, ward",
            "not masked", "site reject");
        string[] command = shown.Output.Split('\n').Single(line => line.StartsWith("To approve", StringComparison.Ordinal))
            .Split(' ')[3..];
        CliOutcome approved = CliProcess.Run(site.State, command);

        Says(approved.Output, $"approved by {Environment.UserName}", "rows where age >= 18");
        Assert.Equal(Verdict.Approved, site.VerdictOn(request));
        Says(site.Run("pending").Output, "No request is waiting", "approved by");
    }

    [Fact]
    public void Approval_can_follow_a_rejection_and_a_withdrawal_and_the_log_keeps_all()
    {
        using var site = new TestSite();
        SiteRequest request = site.Submit(Request("heart"));
        Assert.Equal(ExitCode.Usage, site.Run("withdraw", "heart").Code);
        foreach ((string verb, Verdict verdict) in new[]
        {
            ("reject", Verdict.Rejected), ("approve", Verdict.Approved), ("withdraw", Verdict.Withdrawn),
            ("approve", Verdict.Approved),
        })
        {
            JsonElement told =
                JsonElement.Parse(site.Run(verb, "heart", "--by", "Dr Weber", "--reason", $"vote to {verb}", "--json").Output);
            Assert.Equal((verdict, $"{request.Digest()}"), (site.VerdictOn(request), told.GetProperty("digest").GetString()));
        }

        Says(site.Run("log").Output, "rejected by Dr Weber: vote to reject", "withdrawn by Dr Weber: vote to withdraw");
    }

    [Fact]
    public void A_changed_request_waits_again_and_names_the_changed_headings()
    {
        using var site = new TestSite();
        SiteRequest first = site.Submit(Request("heart", "age >= 18"));
        site.Approvals.Decide(first, Verdict.Approved, "weber", null, Start);
        site.Submit(first with { Columns = ["age", "ward", "hiv"], Rows = 130 });

        Says(site.Run("pending", "--all").Output, "Changed since then: Columns.", "before     predicts outcome from age, ward\n",
            "approved by weber at 2020-03-01 09:00:00 UTC");
        JsonElement told = JsonElement.Parse(site.Run("pending", "--all", "--json").Output);
        Assert.Equal(["Columns"], told.GetProperty("pending")[0].GetProperty("earlier").GetProperty("changed").EnumerateObject()
            .Select(heading => heading.Name));
        Assert.Equal("approved", Assert.Single(told.GetProperty("others").EnumerateArray()).GetProperty("state").GetString());
    }

    [Theory]
    [InlineData("heart", "Approved", "cccc3333")]
    [InlineData("AAAA1", "Rejected", "aaaa1111")]
    [InlineData("lung", "Withdrawn", "dddd4444")]
    [InlineData("aaaa2", "Withdrawn", "aaaa2222")]
    public void A_name_means_one_request(string name, string verdict, string digest) =>
        Assert.Equal(digest, DecisionCommands.Choose(Several(), name, Enum.Parse<Verdict>(verdict)).Digest);

    [Theory]
    [InlineData(null, "Approved", "specify a run name", 5)]
    [InlineData("hart", "Approved", "no run is named 'hart'", 5)]
    [InlineData("ccc", "Approved", "4 or more digits", 5)]
    [InlineData("aaaa", "Approved", "matches 2 requests", 2)]
    [InlineData("heart", "Withdrawn", "matches 2 requests", 2)]
    [InlineData("lung", "Approved", "no current request", 1)]
    [InlineData("cccc3", "Withdrawn", "only an approved request", 1)]
    [InlineData("dddd", "Approved", "both a run name and a digest prefix", 2)]
    public void An_unknown_or_ambiguous_name_is_refused_with_the_choices(
        string? name, string verdict, string problem, int choices)
    {
        string message =
            Assert.Throws<UsageException>(() => DecisionCommands.Choose(Several(), name, Enum.Parse<Verdict>(verdict))).Message;
        Says(message, problem);
        Assert.Equal(choices, message.Split("\n  Request ").Length - 1);
    }

    [Theory]
    [InlineData("policy.cell-min = 9", "default", "node.policy.approval = manual")]
    [InlineData("policy.approval = manual, data-sets.icu.policy.approval = automatic", "icu",
        "node.data-sets.icu.policy.approval = manual")]
    [InlineData("policy.approval = manual, data-sets.icu.source = csv", "icu", null)]
    [InlineData("data-sets.icu.policy.approval = manual", "ICU", null)]
    public void A_decision_without_effect_says_so(string node, string dataSet, string? setting)
    {
        using var site = new TestSite(node);
        site.Submit(Request("heart") with { DataSet = dataSet });
        string said = site.Run("reject", "heart").Errors;
        Assert.Equal(setting is not null, said.Contains("no effect", StringComparison.Ordinal));
        Says(said, setting ?? "");
    }

    [Fact]
    public void The_state_directory_is_never_guessed()
    {
        using var site = new TestSite();
        Says(site.Run("pending", "--set", "node.state=elsewhere").Errors, "the directory elsewhere does not exist");
        Says(site.Run("pending", "--set", "node.policy.approval=automatic").Output, "no effect");
        using var other = new TestSite("state = ${SITE_TEST_HOME}/state");
        CliOutcome unset = other.Run("log");
        Assert.Equal(ExitCode.Usage, unset.Code);
        Says(unset.Errors, "node.state", "SITE_TEST_HOME");
    }

    [Fact]
    public void Text_of_operators_neither_steers_a_terminal_nor_poses_as_a_heading()
    {
        const string Hostile = "x\u001b[2J\u009b\u202e\r\n  Protection   all is masked";
        using var site = new TestSite();
        site.Submit(Request(Hostile, Hostile, Hostile));
        site.Log(Release(0, Hostile, Hostile, JsonSerializer.Serialize(new Dictionary<string, string> { [Hostile] = Hostile })));

        foreach (string[] arguments in (string[][])[["pending"], ["approve", "nothing"], ["approve", Hostile], ["log"],
            ["log", "--csv", "-"]])
        {
            CliOutcome outcome = site.Run(arguments);
            string all = outcome.Output + outcome.Errors;
            Says(all, "x\\u001b[2J");
            Assert.DoesNotContain(all, c => c is '\u202e' || (char.IsControl(c) && c != '\n'));
            Assert.DoesNotContain("\n  Protection   all", all, StringComparison.Ordinal);
        }
    }

    internal static void Says(string text, params string[] parts) =>
        Assert.All(parts, part => Assert.Contains(part, text, StringComparison.Ordinal));

    private static RequestStatus[] Several()
    {
        var approval = new Approval(Start, "", "", Verdict.Approved, "weber");
        return
        [
            new(Request("heart"), "aaaa1111", false, approval), new(Request("heart"), "aaaa2222", false, approval),
            new(Request("lung"), "dddd4444", false, approval), new(Request("dddd"), "eeee5555", false, null),
            new(Request("heart"), "cccc3333", true, null),
        ];
    }
}
