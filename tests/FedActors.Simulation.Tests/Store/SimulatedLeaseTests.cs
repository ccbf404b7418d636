using Contracts;
using FedActors.Core.Edges;
using FedActors.Simulation.Store;

namespace FedActors.Simulation.Tests.Store;

/// <summary>
/// Checks that the simulated lease satisfies the contract of the real leases, so that simulations are representative.
/// </summary>
public sealed class SimulatedLeaseTests : LeaseStoreContract
{
    private readonly SimulatedLease _lease;
    private long _microseconds;

    public SimulatedLeaseTests() => _lease = new SimulatedLease(() => _microseconds);

    private protected override ILeaseStore Lease => _lease;

    private protected override ILeaseStore Another() => _lease;

    protected override void Pass(TimeSpan time) => _microseconds += (long)time.TotalMicroseconds;

    // The simulator has one thread.
    protected override void RunAll(int count, Action<int> work)
    {
        for (int index = 0; index < count; index++)
        {
            work(index);
        }
    }
}
