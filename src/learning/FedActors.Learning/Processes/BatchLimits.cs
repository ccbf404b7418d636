namespace FedActors.Learning.Processes;

/// <summary>
/// Knows how many examples each site can pass through its network at once: what the site has stated, or less after a lack of
/// memory. Thread-safe.
/// </summary>
/// <param name="warn">Takes the arguments of <see cref="TrainerProcesses.WarnOfShortage"/> when a limit is lowered.</param>
internal sealed class BatchLimits(Action<int, string> warn)
{
    private readonly ConcurrentDictionary<int, int?> _limits = new();

    // The largest batch on which each site has trained.
    private readonly ConcurrentDictionary<int, int> _trained = new();

    /// <summary>Returns a site's <c>trainer.batch-max</c>.</summary>
    public Func<int, int?> FindStated { get; set; } = _ => null;

    /// <summary>Returns the bytes of a site's simulated or emulated device, which its trainer then enforces.</summary>
    public Func<int, long?> FindMemory { get; set; } = _ => null;

    /// <summary>Returns null if the site has no limit.</summary>
    public int? Find(int site) => _limits.GetValueOrDefault(site) ?? FindStated(site);

    public int Apply(int site, int rows) => Math.Min(rows, Find(site) ?? rows);

    /// <param name="rows">The batch that the request would have without a limit.</param>
    /// <param name="rowsMin">A batch of this size is not halved.</param>
    public Request Begin(int site, int rows, int rowsMin = 1) => new(this, site, Apply(site, rows), rowsMin);

    private void Warn(int site, string text) => warn(site, text);

    /// <summary>One request to a trainer, with its retries. Unless one of them succeeds, disposal restores the limit.</summary>
    internal sealed class Request(BatchLimits limits, int site, int firstRows, int rowsMin) : IDisposable
    {
        private readonly int? _limitBefore = limits.Find(site);
        private int _rows = firstRows;

        // Whether the limit has been lowered, and no request has succeeded with it yet.
        private bool _isUntried;

        /// <summary>The first lack of memory. It is the cause if a smaller task fails in another way.</summary>
        public TrainerException? Shortage { get; private set; }

        /// <summary>Returns whether the request should be repeated, and sets the limit for that.</summary>
        public bool TryAgainAfter(TrainerException error)
        {
            if (error.Classify() != NodeFailure.Memory)
            {
                return false;
            }

            // A process that leaks memory also fails on a batch that fits, and a new process then succeeds.
            bool mayHaveLeaked = Shortage is null && _rows <= limits._trained.GetValueOrDefault(site);
            Shortage ??= error;
            if (mayHaveLeaked)
            {
                return true;
            }

            if (_rows <= rowsMin)
            {
                return false;
            }

            _rows = (_rows + 1) / 2;
            (limits._limits[site], _isUntried) = (_rows, true);
            return true;
        }

        public void Succeed(bool hasTrained)
        {
            if (hasTrained)
            {
                limits._trained[site] = _rows;
            }

            Keep();
        }

        /// <summary>Makes a lowered limit last.</summary>
        public void Keep()
        {
            if (_isUntried)
            {
                _isUntried = false;
                limits.Warn(site, $", so the site now passes at most {Figures.Count(_rows, "example")} "
                    + $"through the network at once. To begin with that number, set trainer.batch-max = {_rows} at the site.");
            }
        }

        /// <summary>Lets the next request begin with the whole batch, because it needs less memory for each example.</summary>
        public void Forget() => (limits._limits[site], _isUntried) = (null, false);

        public void Dispose()
        {
            if (_isUntried)
            {
                limits._limits[site] = _limitBefore;
            }
        }
    }
}
