namespace FedActors.Seed.Leadership;

/// <summary>Runs lease operations against the store one at a time on a dedicated thread.</summary>
internal sealed class LeaseAsker : IDisposable
{
    // The queue's capacity. The state machine has at most one lease claim in flight, and lease releases are rare.
    private const int WaitingMax = 64;

    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(5);

    private readonly ILeaseStore _lease;
    private readonly SeedIncarnation _self;
    private readonly string _address;
    private readonly TimeSpan _timeToLive;
    private readonly Func<Instant> _clock;
    private readonly Action<LeadershipInput> _tell;
    private readonly BlockingCollection<Action> _questions = new(WaitingMax);
    private readonly Thread _thread;
    private volatile bool _isClosed;

    public LeaseAsker(
        ILeaseStore lease, SeedIncarnation self, string address, TimeSpan timeToLive, Func<Instant> clock, Action<LeadershipInput> tell)
    {
        (_lease, _self, _address, _timeToLive, _clock, _tell) = (lease, self, address, timeToLive, clock, tell);
        _thread = new Thread(Run) { IsBackground = true, Name = "lease", Priority = ThreadPriority.AboveNormal };
    }

    public void Start() => _thread.Start();

    public void Claim(Epoch? over) => Ask(() => Answer(() => _lease.Claim(new LeaseClaim(_self, _address, _timeToLive, over)), "claiming the lease"));

    public void Look() => Ask(() => Answer(_lease.Look, "reading the lease"));

    public void Release(Epoch epoch) => Ask(() => GiveUp(epoch));

    /// <summary>Polls until another seed node holds the lease, and returns its address.</summary>
    /// <returns>Null after a timeout, or if the store fails or hangs.</returns>
    public async Task<string?> FindSuccessorAsync(TimeSpan patience)
    {
        using var limit = new CancellationTokenSource(patience);
        try
        {
            while (await LookAsync().WaitAsync(limit.Token) is { } view)
            {
                if (view.Holder is { } holder && holder != _self && view.Left > TimeSpan.Zero)
                {
                    return view.Address;
                }

                await Task.Delay(LookAgain, limit.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The nodes will find the next leader by themselves.
        }

        return null;
    }

    /// <summary>Queues an action behind all earlier operations.</summary>
    public void Ask(Action question) => Invariant.Require(_questions.TryAdd(question));

    public void Dispose()
    {
        _isClosed = true;
        _questions.TryAdd(() => { });
    }

    private void Run()
    {
        while (!_isClosed)
        {
            _questions.Take()();
        }
    }

    private void Answer(Func<LeaseView> ask, string doing)
    {
        Instant askedAt = _clock();
        LeadershipInput answer;
        try
        {
            answer = new LeadershipInput.StoreAnswered(ask(), askedAt);
        }
        catch (Exception error)
        {
            // After an exception, it is unknown whether this seed node holds the lease; the next lease claim determines that.
            answer = new LeadershipInput.StoreFailed(
                error is IOException or MalformedInputException ? error.Message : $"{doing} failed: {error.Message}", askedAt)
            {
                IsUnconfirmed = error is StoreException { IsUnconfirmed: true },
            };
        }

        _tell(answer);
    }

    /// <returns>Null if the store fails.</returns>
    private Task<LeaseView?> LookAsync()
    {
        var answer = new TaskCompletionSource<LeaseView?>(TaskCreationOptions.RunContinuationsAsynchronously);
        Ask(() =>
        {
            try
            {
                answer.SetResult(_lease.Look());
            }
            catch (Exception error)
            {
                _tell(new LeadershipInput.StoreFailed($"could not look up the next leader: {error.Message}", _clock()));
                answer.SetResult(null);
            }
        });
        return answer.Task;
    }

    private void GiveUp(Epoch epoch)
    {
        try
        {
            _lease.Release(_self, epoch);
        }
        catch (Exception error)
        {
            // No retry is needed: an unreleased lease expires.
            _tell(new LeadershipInput.StoreFailed($"releasing the lease failed: {error.Message}", _clock()));
        }
    }
}
