namespace FedActors.Core.Runs;

/// <summary>
/// Recognises a change of shifts at which both seem present for a moment, because a departure is noticed later than an arrival.
/// A round then begins, and loses all the sites that had waited for it. They have been relieved, and have not had their turn.
/// </summary>
internal sealed class ShiftHandover
{
    private readonly HashSet<ClientId> _cutOff = [];
    private ClientId[] _waiters = [];
    private bool _hasWorkedSince;

    /// <summary>The sites that a round has lost, as long as none that waited with them has stayed for a round.</summary>
    public IReadOnlySet<ClientId> CutOff => _cutOff;

    /// <summary>Notes the sites that have been present together for a while, but were too few for a round.</summary>
    public void NoteWait(ClientId[] sites) => (_waiters, _hasWorkedSince) = (sites, false);

    /// <summary>Returns the sites that have waited since the last round, if all of them have left.</summary>
    public ClientId[] ListRelieved(ClientId[] present) => _hasWorkedSince || _waiters.Intersect(present).Any() ? [] : _waiters;

    /// <summary>Returns the sites that have had their turn with this round.</summary>
    public ClientId[] Enter(RoundRecord committed)
    {
        _hasWorkedSince |= !committed.IsRegrouping;
        ClientId[] lost = [.. committed.Dropouts.Select(slot => committed.Cohort[slot])];
        if (!committed.Cohort.Except(lost).Intersect(_waiters).Any())
        {
            _cutOff.UnionWith(lost.Intersect(_waiters));
            _cutOff.ExceptWith(committed.Cohort.Except(lost));
            return [.. committed.Cohort.Except(_cutOff)];
        }

        // Some of the waiting sites have stayed, so the others were ordinary dropouts.
        ClientId[] served = [.. committed.Cohort.Union(_cutOff.Intersect(_waiters))];
        _cutOff.ExceptWith(served);
        _waiters = [];
        return served;
    }
}
