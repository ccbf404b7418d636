using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Execution;

/// <summary>
/// Decides which run's task gets a node's next free training slot: that of the run which has used the least time (start-time
/// fair queueing). Tasks are never interrupted. It has no lock, thread or clock, so the simulator uses it too.
/// </summary>
/// <remarks>
/// A run has no task between two rounds. If the slot went to a long task in that moment, a quick run would advance by one round
/// for each long task. A slot therefore stays reserved for a moment, and the quick run is charged for that time.
/// </remarks>
/// <param name="slots">How many runs may train at once.</param>
internal sealed class FairQueue<T>(int slots) where T : class
{
    // A task waits for a reservation for a tenth of its run's last task, within these bounds.
    private const int TaskOverReservation = 10;
    private static readonly TimeSpan ReservationMin = TimeSpan.FromMilliseconds(10), ReservationMax = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Account> _accounts = [];
    private readonly List<(Account Run, T Task)> _waiting = [];
    private TimeSpan _virtualTime;
    private int _busySlots;

    /// <summary>When to call <see cref="TryStart"/> again if nothing else happens; null unless a reservation blocked it.</summary>
    public TimeSpan? ReservedUntil { get; private set; }

    /// <summary>The runs that train now.</summary>
    public IEnumerable<string> Training => _accounts.Where(entry => entry.Value.Running > 0).Select(entry => entry.Key);

    public void Add(string run, T task, TimeSpan now)
    {
        if (!_accounts.TryGetValue(run, out Account? account))
        {
            _accounts[run] = account = new Account();
        }

        // A new or paused run has saved no credit with which it could shut out the others.
        account.Used = Max(account.Used + account.ReservedFor(now), _virtualTime);
        (account.IdleSince, account.Reservation) = (null, TimeSpan.Zero);
        _waiting.Add((account, task));
    }

    /// <summary>Takes back a task that has not started; false if it is not waiting.</summary>
    public bool Remove(T task) => _waiting.RemoveAll(entry => entry.Task == task) > 0;

    /// <summary>Gives the task that starts now. Call it until it returns false, after each other call.</summary>
    public bool TryStart(TimeSpan now, [NotNullWhen(true)] out T? task)
    {
        (task, ReservedUntil) = (null, null);
        if (_waiting.Count == 0)
        {
            return false;
        }

        int next = 0;
        for (int i = 1; i < _waiting.Count; i++)
        {
            next = _waiting[i].Run.Used < _waiting[next].Run.Used ? i : next;
        }

        // A cancelled task may take a while to notice. Its successor shares the slot unless another run waits for it.
        Account run = _waiting[next].Run;
        bool sharesSlot = run.Running > 0 && _waiting.Count == 1;
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.OneSlotTooMany && _busySlots == slots) sharesSlot = true;
        if (PlantedBugs.Selected == PlantedBug.BusiestRunFirst) run = _waiting[next = _waiting.IndexOf(_waiting.MaxBy(w => w.Run.Used))].Run;
#endif
        if (!sharesSlot && (_busySlots == slots || AreFreeSlotsReserved(run, now)))
        {
            return false;
        }

        task = _waiting[next].Task;
        _waiting.RemoveAt(next);
        _busySlots += run.Running++ == 0 ? 1 : 0;
        _virtualTime = Max(_virtualTime, run.Used);
        return true;
    }

    /// <summary>A task that <see cref="TryStart"/> gave has ended, in whatever way.</summary>
    public void Finish(string run, TimeSpan elapsed, TimeSpan now)
    {
        Account account = _accounts[run];
        (account.Used, account.LastTask) = (account.Used + elapsed, elapsed);
        if (--account.Running == 0)
        {
            _busySlots--;
            account.IdleSince = IsWaiting(account) ? null : now;
        }
    }

    /// <summary>Drops the account of a run that has ended; it has no effect while the run has a task.</summary>
    public void Forget(string run)
    {
        if (_accounts.TryGetValue(run, out Account? account) && account.Running == 0 && !IsWaiting(account))
        {
            _accounts.Remove(run);
        }
    }

    private bool IsWaiting(Account account)
    {
        foreach ((Account run, _) in _waiting)
        {
            if (run == account)
            {
                return true;
            }
        }

        return false;
    }

    private bool AreFreeSlotsReserved(Account next, TimeSpan now)
    {
        TimeSpan patience = Min(next.LastTask / TaskOverReservation, ReservationMax);
        if (patience < ReservationMin)
        {
            return false;
        }

        Account[] owed = OwedBefore(next.Used - patience, idleAfter: now - patience);
        if (owed.Length < slots - _busySlots)
        {
            return false;
        }

        foreach (Account run in owed)
        {
            run.Reservation = patience;
        }

        ReservedUntil = owed.Min(run => run.IdleSince) + patience;
        return true;
    }

    private Account[] OwedBefore(TimeSpan used, TimeSpan idleAfter) =>
        [.. _accounts.Values.Where(run => run.IdleSince > idleAfter && run.Used < used)];

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private sealed class Account
    {
        public TimeSpan Used { get; set; }

        public TimeSpan LastTask { get; set; }

        public int Running { get; set; }

        /// <summary>When its last task ended; null while it has one.</summary>
        public TimeSpan? IdleSince { get; set; }

        /// <summary>How long after that a slot is kept for it; zero if none is.</summary>
        public TimeSpan Reservation { get; set; }

        public TimeSpan ReservedFor(TimeSpan now) => IdleSince is { } since ? Min(now - since, Reservation) : TimeSpan.Zero;
    }
}
