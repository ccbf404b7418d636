namespace FedActors.Core.Runs;

/// <summary>
/// Remembers the members that can train only the later layers, or none. They stay in a cohort, unless its masks could then not
/// be removed.
/// </summary>
internal sealed class SmallMembers(Roster roster)
{
    // The number of last layers that a member's process trains; 0 if it cannot train.
    private readonly Dictionary<ClientId, Limit> _limits = [];

    public bool IsEmpty => _limits.Count == 0;

    /// <summary>Returns the members that cannot train.</summary>
    public HashSet<ClientId> ListUnable() => IsEmpty ? [] : [.. roster.List().Where(CannotTrain)];

    /// <summary>Counts those of the candidates that can train.</summary>
    public int CountAble(ReadOnlySpan<int> candidates) =>
        IsEmpty ? candidates.Length : candidates.ToArray().Count(client => !CannotTrain(new ClientId(client)));

    public bool CannotTrain(ClientId client) => CountLayers(client) == 0;

    public void Hear(ClientId client, Incarnation incarnation, AggregatorMessage message)
    {
        switch (message)
        {
            case AggregatorMessage.TaskDeclined { LacksMemory: true } declined:
                _limits[client] = new Limit(incarnation, Layers: 0, MemoryRetry.FindRound(declined.Key.Round));
                break;
            case AggregatorMessage.UpdateReady { Note.Limit.Layers: { } layers }:
                _limits[client] = new Limit(incarnation, layers);
                break;
            case AggregatorMessage.UpdateReady { Note.Steps: > 0 } when CannotTrain(client): _limits.Remove(client); break;
        }
    }

    /// <summary>Lets the rounds ask those members again whose lack of memory may have passed.</summary>
    public void Expire(RoundNumber next)
    {
        foreach (ClientId client in _limits.Keys.Where(client => _limits[client].RetryRound <= next.Value).ToArray())
        {
            _limits.Remove(client);
        }
    }

    /// <summary>Returns a masked round without the small members that would make it fail, if the others suffice.</summary>
    /// <param name="canSum">Whether the masks work with a cohort of this size.</param>
    public RoundPlan Narrow(RoundPlan plan, RoundSetting setting, Predicate<int> canSum)
    {
        if (IsEmpty || plan.Masked is null || !plan.Local.Trains || CanUnmask(plan, setting))
        {
            return plan;
        }

        // Each try leaves out the members that train the fewest layers.
        foreach (int layersMin in plan.Slots.Select(slot => CountLayers(slot.Client)).Distinct().Order().Skip(1))
        {
            PlannedSlot[] kept = [.. plan.Slots.Where(slot => CountLayers(slot.Client) >= layersMin)];
            if (kept.Length < plan.UploadsMin || !canSum(kept.Length))
            {
                break;
            }

            RoundPlan plain = plan with
            {
                Slots = kept,
                UploadsWanted = Math.Min(plan.UploadsWanted, kept.Length),
                Masked = null,
                Leavers = [.. plan.Slots.Except(kept).Select(slot => (slot.Client, SlotOutcome.Declined))],
            };
            RoundPlan narrowed = setting.Options.Sum.Plan(plain, setting.ClipNorm, carriesMetrics: true);
            if (CanUnmask(narrowed, setting))
            {
                return narrowed;
            }
        }

        return plan;
    }

    private bool CanUnmask(RoundPlan plan, RoundSetting setting)
    {
        SecAggSetting masks = plan.Masked!.Setting;
        (ClientId Client, int Layers)[] training =
            [.. plan.Slots.Select(slot => (slot.Client, Layers: CountLayers(slot.Client))).Where(site => site.Layers > 0)];
        return training.Length >= masks.ParticipantsMin
            && !LayerSums.ExposeSite(training, masks.SurvivorsMin, setting.Rules.CapabilitiesOf);
    }

    /// <summary>A restarted node may have more memory.</summary>
    private int CountLayers(ClientId client) =>
        _limits.TryGetValue(client, out Limit known) && known.Process == roster.IncarnationOf(client)
            ? known.Layers : LayerSums.All;

    private readonly record struct Limit(Incarnation Process, int Layers, int? RetryRound = null);
}
