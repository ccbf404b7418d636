namespace FedActors.Reports.Summaries;

/// <summary>The display names of task outcomes in tables and charts.</summary>
internal static class OutcomeText
{
    /// <summary>Returns the outcome's key for data files and CSS classes.</summary>
    public static string Key(SlotOutcome outcome) => outcome switch
    {
        SlotOutcome.DroppedOut => "dropped-out",
        _ => outcome.ToString().ToLowerInvariant(),
    };

    public static string Name(SlotOutcome outcome) => outcome switch
    {
        SlotOutcome.Counted => "counted",
        SlotOutcome.Straggler => "missed the deadline",
        SlotOutcome.DroppedOut => "dropped out",
        SlotOutcome.Declined => "declined",
        SlotOutcome.Refused => "refused: failed validation",
        _ => Key(outcome),
    };
}
