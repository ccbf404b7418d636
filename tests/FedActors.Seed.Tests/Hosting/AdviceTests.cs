using System.Reflection;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Daemon;
using FedActors.Seed.State;

namespace FedActors.Seed.Tests.Hosting;

/// <summary>Checks that every failure and alarm states the problem, who is affected and the fix.</summary>
public sealed class AdviceTests
{
    private static readonly string Manual = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "cluster.md"));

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
        Assert.All([notice.Cause, notice.Next], IsClause);
    }

    [Fact]
    public void However_a_run_has_ended_there_is_a_next_step() =>
        Assert.All(Enum.GetValues<RunEndReason>(), reason => IsClause(RunAdvice.Project(
            new Network.Admin.RunStatus("a", "run", "ended", 4, 4, null, null, null),
            new RunRecord("a", RunKind.Training) { State = LifecycleState.Ended.Of(reason, "enough") }, options: null).Next!));

    [Fact]
    public void A_run_that_waits_for_a_privacy_budget_names_the_run_that_holds_it()
    {
        var record = new RunRecord("a", RunKind.Training) { State = new LifecycleState.Waiting(WaitReason.PrivacyBudget, ["trial"]) };

        Network.Admin.RunStatus status = RunAdvice.Project(new("a", "run", "waiting", 0, 4, null, null, null), record, options: null);

        Assert.Equal("waiting for run trial, which spends the same privacy budget", status.Detail);
        Assert.Contains("`fedactors stop --run trial --yes`", RunAdvice.For("a", status.Next!), StringComparison.Ordinal);
    }

    private static IEnumerable<string> KindsOf(Type all) => all.GetNestedTypes(BindingFlags.Public | BindingFlags.NonPublic).Where(kind => kind.IsSubclassOf(all)).Select(kind => kind.Name);

    private static T Make<T>(string kind)
    {
        ConstructorInfo constructor = typeof(T).GetNestedType(kind, BindingFlags.Public | BindingFlags.NonPublic)!.GetConstructors()[0];
        return (T)constructor.Invoke([.. constructor.GetParameters().Select(parameter => Sample(parameter.ParameterType))]);
    }

    private static object? Sample(Type type) => type == typeof(string) ? "no route to host" : type == typeof(IReadOnlyList<string>) ? Array.Empty<string>()
        : type == typeof(RunEnd) ? new RunEnd(RunEndReason.RoundsDone, 4, default, "all 4 rounds are committed")
        : type == typeof(Configuration.Options.FederationOptions) ? null
        : type.IsValueType ? Activator.CreateInstance(type) : throw new NotSupportedException($"{type}");

    private static void IsClause(string text)
    {
        Assert.InRange(text.Length, 10, 400);
        Assert.False(text.EndsWith('.'));
        Assert.Equal(0, text.Count(sign => sign == '`') % 2);
    }
}
