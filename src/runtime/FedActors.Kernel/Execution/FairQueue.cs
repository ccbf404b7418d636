using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Execution;

/// <summary>
/// Assigns a node's next free training slot to the run that has used the least time (start-time fair queueing). Tasks are never
/// pre-empted. The class uses no lock, thread or clock, so the simulator can use it too.
/// </summary>
/// <remarks>
/// A run has no task between two rounds. If another run's long task took the slot in that gap, a run with short tasks would
/// advance only one round per long task. The slot therefore stays reserved briefly for the idle run, and the reserved time
/// counts towards that run's usage.
/// </remarks>
/// <param name="slots">The number of runs that may train concurrently.</param>
internal sealed class FairQueue<T>(int slots) where T : class
{
    // Limits how long a task waits for a slot that is reserved for another run. The limit is the duration of the waiting run's
    // previous task divided by this number, subject to the bounds below.
    private const int TaskOverReservation = 10;
    private static readonly TimeSpan ReservationMin = TimeSpan.FromMilliseconds(10), ReservationMax = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Account> _accounts = [];
    private readonly List<(Account Run, T Task)> _waiting = [];
    private TimeSpan _virtualTime;
    private int _busySlots;

    /// <summary>
    /// The time at which to call <see cref="TryStart"/> again if nothing else happens; null unless a slot reservation blocked
    /// the last call.
    /// </summary>
    public TimeSpan? ReservedUntil { get; private set; }

    public void Add(string run, T task, TimeSpan now)
    {
        if (!_accounts.TryGetValue(run, out Account? account))
        {
            _accounts[run] = account = new Account();
        }

        // A new or paused run must not earn scheduling credit while it is idle, or it could starve the other runs.
        account.Used = Max(account.Used + account.ReservedFor(now), _virtualTime);
        (account.IdleSince, account.Reservation) = (null, TimeSpan.Zero);
        _waiting.Add((account, task));
    }

    /// <summary>Removes a task that has not started. Returns false if the task is not waiting.</summary>
    public bool Remove(T task) => _waiting.RemoveAll(entry => entry.Task == task) > 0;

    /// <summary>
    /// Dequeues the next task that may start. After calling any other method, call this one until it returns false.
    /// </summary>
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

        // A cancelled task may take a while to stop. The run's next task shares the cancelled task's slot unless another run is
        // waiting.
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

    /// <summary>Records that a task returned by <see cref="TryStart"/> has ended, successfully or not.</summary>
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

    /// <summary>Removes the usage record of a run that has ended. Has no effect while the run has a task.</summary>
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

        /// <summary>The time at which the run's last task ended; null while the run has a task.</summary>
        public TimeSpan? IdleSince { get; set; }

        /// <summary>
        /// How long a slot stays reserved for the run after <see cref="IdleSince"/>; zero if no slot is reserved.
        /// </summary>
        public TimeSpan Reservation { get; set; }

        public TimeSpan ReservedFor(TimeSpan now) => IdleSince is { } since ? Min(now - since, Reservation) : TimeSpan.Zero;
    }
}
