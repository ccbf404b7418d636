using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Storage.Failures;
using Npgsql;

namespace FedActors.Storage.Tests;

/// <summary>Retries a claim that times out after a second, as a leader does. The test machine may be very busy.</summary>
internal sealed class PatientLease(ILeaseStore lease, bool onlyTimeouts = false) : ILeaseStore
{
    private const int AttemptsMax = 30;

    public LeaseView Claim(LeaseClaim claim) => Try(() => lease.Claim(claim));

    public LeaseView Look() => Try(lease.Look);

    public void Release(SeedIncarnation holder, Epoch epoch) => Try(() =>
    {
        lease.Release(holder, epoch);
        return true;
    });

    private static bool IsTimeout(StoreException error) => error.InnerException
        is NpgsqlException { InnerException: TimeoutException }
        or PostgresException { SqlState: PostgresErrorCodes.LockNotAvailable or PostgresErrorCodes.QueryCanceled };

    private TResult Try<TResult>(Func<TResult> ask)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return ask();
            }
            catch (StoreException error) when (attempt < AttemptsMax && (!onlyTimeouts || IsTimeout(error)))
            {
                // The outcome is unknown, and a retry resolves it.
                continue;
            }
        }
    }
}
