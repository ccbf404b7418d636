namespace FedActors.Security.Sums;

/// <summary>
/// The aggregator side of masking in a fixed cohort. If no keys have been exchanged yet, the attempt collects a key from every
/// site and sends the list to all sites. Later attempts are plain sums, because the masks cancel. The sites verify the list, so
/// the aggregator does not.
/// </summary>
internal sealed class CohortMaskedSum : ISumProtocol
{
    public static CohortMaskedSum Instance { get; } = new();

    public string? ValidateCohort(int cohort, double clipNorm) => null;

    public RoundPlan Plan(RoundPlan plain, double clipNorm, bool carriesMetrics) => plain;

    public ISumSteps CreateSteps(RoundMachine round) => new Steps(round);

    public ISumWork CreateWork(SumPorts ports) => new QuerySum(isMasked: true);

    private sealed class Steps(RoundMachine round) : ISumSteps
    {
        private readonly SortedDictionary<int, SecAggReply.Keys> _offers = [];
        private SecAggAsk.Share? _list;

        public bool HidesUpdates => true;

        public bool AllowsRejoin => false;

        public string? Pending => round.Plan is { Keys: null, Slots.Count: > 0 } ? "The sites have not agreed on keys." : null;

        public void Step(RoundInput input)
        {
            if (Pending is null || round.Phase != RoundPhase.Collecting
                || input is not RoundInput.Replied { Reply: SecAggReply.Keys offer } replied
                || !round.Plan.Has(replied.Key, replied.Client, replied.Incarnation))
            {
                return;
            }

            _offers[replied.Key.Slot] = offer;
            if (_offers.Count == round.Plan.Slots.Count)
            {
                Sha256Digest context =
                    PairMasks.ContextOf(round.Setting.Options.RunId, round.Plan.Round, round.Plan.Attempt, _offers.Count);
                var keys = new NeighbourKeys(context, [.. _offers.Values.Select(each => each.Advertisement)]);
                _list = new SecAggAsk.Share(keys, [.. _offers.Values.Select(each => each.Certificate)]);
                round.Plan = round.Plan with { Keys = CohortContext.CohortOf(context, keys.Advertised) };
                Resend();
            }
        }

        public void Resend()
        {
            for (int slot = 0; slot < round.Plan.Slots.Count && round.Phase == RoundPhase.Collecting; slot++)
            {
                if (!round.Slots.IsOpen(slot))
                {
                    Leave(slot);
                }
                else if (_list is not null)
                {
                    round.Send(slot, new ClientMessage.Secure(round.Plan.KeyOf(slot), _list));
                }
                else if (LacksKey(slot) && round.OutcomeOf(slot) == SlotOutcome.Training)
                {
                    // The site's public key was lost in transit. Resending the task makes the site send the key again.
                    round.Ask(slot);
                }
            }
        }

        /// <summary>
        /// Fails the attempt if the site left before sending its key. The other sites would otherwise wait for the list
        /// forever.
        /// </summary>
        public void Leave(int slot)
        {
            if (LacksKey(slot) && round.OutcomeOf(slot) != SlotOutcome.Folding)
            {
                round.Fail($"{round.Plan.Slots[slot].Client} offered no key. {round.Slots.Describe(round.Plan)}");
            }
        }

        public bool WaitsForOthers(int slot) => Pending is not null && _offers.ContainsKey(slot);

        public void Close() => round.MakeModel();

        private bool LacksKey(int slot) => Pending is not null && !_offers.ContainsKey(slot);
    }
}
