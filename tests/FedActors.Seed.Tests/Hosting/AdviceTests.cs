using System.Reflection;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Reports.Views;
using FedActors.Seed.State;

namespace FedActors.Seed.Tests.Hosting;

/// <summary>Checks that every failure and alarm states the problem, who is affected and the fix.</summary>
public sealed class AdviceTests
{
    private static readonly string Manual = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "operations.md"));

    public static TheoryData<string> Alarms => [.. KindsOf(typeof(Alarm))];

    public static TheoryData<string> Notices => [.. KindsOf(typeof(RunNotice))];

    [Theory]
    [MemberData(nameof(Alarms))]
    public void An_alarm_names_cause_those_concerned_and_the_next_step_and_is_in_the_manual(string kind)
    {
        Alarm alarm = Make<Alarm>(kind);
        Assert.All([alarm.Cause, alarm.Concerns, alarm.Next], IsClause);
        Assert.StartsWith($"{alarm.Event}: ", $"{alarm}", StringComparison.Ordinal);
        Assert.EndsWith($"{alarm.Next}.", $"{alarm}", StringComparison.Ordinal);
        Assert.Contains($"| `{alarm.Event}` |", Manual, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Notices))]
    public void A_run_that_does_not_go_on_says_why_and_what_to_do(string kind)
    {
        RunNotice notice = Make<RunNotice>(kind);
        Assert.All([notice.Cause, notice.Next.Render("a")], IsClause);
    }

    [Fact]
    public void However_a_run_has_ended_there_is_a_next_step() => Assert.All(Enum.GetValues<RunEndReason>(), reason =>
    {
        RunView view = Build(LifecycleState.Ended.Of(reason, "enough"), committed: 4);
        IsClause(view.Advice!.Render("a"));
        Assert.NotEmpty(view.NextSteps);
    });

    [Fact]
    public void A_run_that_waits_for_a_privacy_budget_names_the_run_that_holds_it()
    {
        RunView view = Build(new LifecycleState.Waiting(WaitReason.PrivacyBudget, ["trial"]), committed: 0);

        Assert.Equal("waiting for run trial, which spends the same privacy budget", ConditionText.Explain(view.State));
        Assert.Equal(new NextStep.Stop("trial"), Assert.Single(view.NextSteps));
        Assert.Contains("`fedactors stop --run trial --yes`", view.Advice!.Render("a"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "start the run under a new name, to run with the other sites")]
    [InlineData("ask west", "a run with the other sites needs a decision: ask west. After that, start the run under a new name")]
    public void A_study_that_lost_a_revoked_site_before_it_began_is_not_told_to_resume(string? decision, string expected)
    {
        var end = new LifecycleState.Ended(RunOutcome.Failed, RunEndReason.Failed)
        {
            Lost = [new("east", Acceptance.Declined, DeclineCause.Revoked)], SitesLeft = 3, MissingDecision = decision,
        };
        FederationOptions run = TabularSettings.Reader.ReadText("model.kind = auto\ndata.label = y", "run.conf");

        var advice = new EndAdvice(new RunRecord("a", RunKind.Trees) { State = end }, run, committed: 0);

        Assert.Equal(expected, advice.Advise(isSealed: false).Render("a"));
    }

    [Theory]
    [InlineData("east", true), InlineData("west", false)]
    public void A_revocation_is_advised_only_if_the_absent_site_itself_would_be_exposed(string exposed, bool isAdvised) =>
        Assert.Equal(isAdvised, new RunNotice.ConsentMissing(["east"], [exposed]).Next.Render("a")
            .Contains("`fedactors revoke`", StringComparison.Ordinal));

    [Fact]
    public void A_command_in_a_sites_message_is_no_next_step_and_stays_as_it_is()
    {
        Advice advice = new RunNotice.NodesUnfit(new RunNotice.NodesMissing(1, 2), 1, "`fedactors stop", "no memory").Next;

        Assert.StartsWith("fix the problem at `fedactors stop, or", advice.Render("a"), StringComparison.Ordinal);
        Assert.Equal([new NextStep.StartNode(), new NextStep.ListMembers()], advice.Steps);
    }

    [Fact]
    public void Under_up_every_wait_for_a_missing_node_advises_to_restore_it()
    {
        var cluster = new ClusterFacts(TabularSettings.Reader.Defaults) { Departed = ["anna"] };
        RunNotice[] notices =
        [
            new RunNotice.SilentSites(["anna"], TimeSpan.FromSeconds(5)), new RunNotice.NodesMissing(1, 2),
            new RunNotice.SitesMissing(["anna", "ben"], 3, IsFixed: true),
        ];
        NextStep FindFirstStep(RunNotice notice, ClusterFacts facts) =>
            RunView.Build(new RunFacts(new RunActivity { Committed = 3, Notice = notice }) { Cluster = facts }).NextSteps.First();

        ClusterFacts local = cluster with { LocalNodes = new LocalNodes("trial") };
        Assert.All(notices, notice => Assert.Equal(new NextStep.RestoreNode("trial", "anna"), FindFirstStep(notice, local)));
        Assert.Equal(new NextStep.StartNode(), FindFirstStep(notices[1], cluster));
    }

    private static RunView Build(LifecycleState state, int committed) => RunView.Build(
        new RunFacts(new RunActivity { Committed = committed })
        {
            Record = new RunRecord("a", RunKind.Training) { State = state }, Cluster = new(TabularSettings.Reader.Defaults),
        });

    private static IEnumerable<string> KindsOf(Type all) => all.GetNestedTypes(BindingFlags.Public | BindingFlags.NonPublic)
        .Where(kind => kind.IsSubclassOf(all) && !kind.IsAbstract).Select(kind => kind.Name);

    private static T Make<T>(string kind)
    {
        ConstructorInfo constructor = typeof(T).GetNestedType(kind, BindingFlags.Public | BindingFlags.NonPublic)!.GetConstructors()[0];
        return (T)constructor.Invoke([.. constructor.GetParameters().Select(parameter => Sample(parameter.ParameterType))]);
    }

    private static object? Sample(Type type)
    {
        object[] samples =
        [
            "no route to host",
            Array.Empty<string>(),
            new RunEnd(RunEndReason.RoundsDone, 4, default, "all 4 rounds are committed"),
            new RunNotice.NodesMissing(1, 2),
            new OutdatedResult("a", TrainsModel: true, ["north"]),
            new LifecycleState.Waiting(WaitReason.Sites, ["north"]),
            new RunRecord("a", RunKind.Training) { State = LifecycleState.Ended.Of(RunEndReason.Failed, "no memory") },
            TabularSettings.Reader.Defaults,
        ];
        return type.IsValueType ? Activator.CreateInstance(type) : samples.Single(type.IsInstanceOfType);
    }

    private static void IsClause(string text)
    {
        Assert.InRange(text.Length, 10, 400);
        Assert.False(text.EndsWith('.'));
        Assert.Equal(0, text.Count(sign => sign == '`') % 2);
    }
}
