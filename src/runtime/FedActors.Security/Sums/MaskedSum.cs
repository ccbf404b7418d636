namespace FedActors.Security.Sums;

/// <summary>The aggregator's computations for one masked or encrypted attempt. They run one at a time on the work pool.</summary>
/// <param name="book">An empty registry, to which sites are added with their certificates.</param>
/// <param name="centres">
/// The number of site updates in each slot's masked vector; null if each vector holds a single update.
/// </param>
internal sealed class MaskedSum(MaskedTask task, ISiteBook book, IReadOnlyList<int>? centres = null)
{
    private readonly CohortServer _server = task.Setting.IsMasked
        ? new SecAggServer(task.Setting, book) { Centres = centres }
        : new PaillierServer(task.Setting, book) { Centres = centres };
    private readonly SortedDictionary<int, byte[]> _certificates = [];
    private SecAggSum? _sum;

    /// <summary>False if the attempt was aborted, for example because a partly added update corrupted the sum.</summary>
    public bool IsIntact => _server.Stage != SecAggStage.Aborted;

    /// <summary>Validates and stores a client's reply.</summary>
    public RoundInput.ReplyTaken Take(RoundPlan plan, int slot, SecAggReply reply)
    {
        string? refusal = reply switch
        {
            SecAggReply.Keys keys => TakeKeys(plan, slot, keys),
            SecAggReply.Shares shares =>
                shares.Sealed.Slot != slot ? OtherSlot(slot, shares.Sealed.Slot) : Refusal(() => _server.Take(shares.Sealed)),
            SecAggReply.Signature signature => signature.Signed.Slot != slot
                ? OtherSlot(slot, signature.Signed.Slot)
                : Refusal(() => _server.Take(signature.Signed)),
            SecAggReply.Revealed revealed => revealed.Opened.Slot != slot
                ? OtherSlot(slot, revealed.Opened.Slot)
                : Refusal(() => _server.Take(revealed.Opened)),
            _ => throw new InvariantBrokenException($"No protocol stage handles {reply.GetType().Name}."),
        };
        return new RoundInput.ReplyTaken(plan.Round, plan.Attempt, slot, reply.Stage, refusal, _server.HasEnough);
    }

    /// <summary>Ends a stage and returns the requests for the next stage.</summary>
    public RoundInput.StageEnded End(RoundPlan plan, SecAggStage stage)
    {
        IEnumerable<int> slots = Enumerable.Range(0, plan.Slots.Count);
        (int Slot, SecAggAsk? Ask)[] asks = [];
        string? refusal = Refusal(() =>
        {
            switch (stage)
            {
                case SecAggStage.Advertising:
                    NeighbourKeys keys = _server.CloseAdvertising();
                    asks = [.. keys.Advertised.Select(one => (one.Slot, new SecAggAsk.Share(keys, [.. _certificates.Values])))];
                    break;
                case SecAggStage.Sharing:
                    _server.CloseSharing();
                    asks =
                        [.. slots.Select(slot => (slot, _server.InboxOf(slot) is { } inbox ? new SecAggAsk.Mask(inbox) : null))];
                    break;
                case SecAggStage.Masking:
                    SurvivorList survivors = _server.CloseBodies();
                    asks = [.. survivors.Survivors.Select(slot => (slot, new SecAggAsk.Sign(survivors)))];
                    break;
                default:
                    _server.CloseSigning();
                    asks = [.. slots.Select(slot => (slot, _server.RequestFor(slot) is { } request ? new SecAggAsk.Reveal(request) : null))];
                    break;
            }
        });
        return new RoundInput.StageEnded(
            plan.Round, plan.Attempt, stage, refusal,
            [.. asks.Where(ask => ask.Ask is not null).Select(ask => (ask.Slot, ask.Ask!))]);
    }

    public string? Fold(int slot, IUpdateSource body) => Refusal(() => _server.Fold(slot, body));

    /// <summary>Unmasks the sum. Later calls return the cached result.</summary>
    /// <exception cref="SecAggException">The revealed shares are too few or invalid.</exception>
    public SecAggSum Unmask(IRangeRunner? runner) => _sum ??= _server.Unmask(runner ?? InlineRangeRunner.Instance);

    /// <summary>Unmasks the sum, and unpacks it if it has a layout.</summary>
    public IClosedSum Total(IRangeRunner? runner) =>
        task.Setting.Layout is null ? Unmask(runner) : new UnpackedSum(task.Setting, Unmask(runner), runner);

    private string? TakeKeys(RoundPlan plan, int slot, SecAggReply.Keys keys)
    {
        if (keys.Advertisement.Slot != slot)
        {
            return OtherSlot(slot, keys.Advertisement.Slot);
        }

        ClientId site = book.Note(slot, keys.Certificate, out string? refusal);
        if (refusal is not null || site != plan.Slots[slot].Client)
        {
            return refusal ?? $"the certificate belongs to site {site}, but the slot was assigned to site "
                + $"{plan.Slots[slot].Client}";
        }

        refusal = Refusal(() => _server.Take(keys.Advertisement));
        if (refusal is null)
        {
            _certificates[slot] = keys.Certificate;
        }

        return refusal;
    }

    private static string OtherSlot(int slot, int said) => $"the site in slot {slot} sent a message that claims to come from "
        + $"slot {said}";

    private static string? Refusal(Action step)
    {
        try
        {
            step();
            return null;
        }
        catch (SecAggException refused)
        {
            return refused.Message;
        }
    }
}
