namespace FedActors.Seed.Page;

/// <summary>An alarm as the dashboard shows it. Text between backticks is a command.</summary>
internal sealed record PageAlarm(string Cause, string Concerns, string Next)
{
    public static PageAlarm Of(Alarm alarm) => new(alarm.Cause, alarm.Concerns, alarm.Next);

    public static PageAlarm Of(SiteShare site) =>
        new($"Site {site.Name} is mostly left out of the model.", $"Site {site.Finding}.", site.Fix!);

    public static PageAlarm Of(LeakWarning leak) => new(leak.Finding, leak.Suspicion, leak.Fix);

    public static PageAlarm Of(CodeWarning code) =>
        new(code.Finding, "The model may not be the one that was meant", $"if that is not intended, {code.Fix}");
}
