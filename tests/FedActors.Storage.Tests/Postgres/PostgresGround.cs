using Contracts;
using Contracts.Postgres;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Storage.Opening;

namespace FedActors.Storage.Tests.Postgres;

/// <summary>A PostgreSQL store shared by two seed nodes, in a schema that is dropped after the test.</summary>
internal sealed class PostgresGround : IDisposable
{
    private readonly List<FederationStore> _stores = [];

    public PostgresGround() => (First, Second) = (Open(), Open());

    public PostgresSchemaGround Schema { get; } = new();

    public FederationStore First { get; }

    public FederationStore Second { get; }

    public StoreAddress Address => StoreAddress.Parse(Schema.Address);

    public FederationStore Open(StoreOptions? options = null)
    {
        FederationStore store = StoreFactory.Open(Address, options);
        _stores.Add(store);
        return store;
    }

    public FederationStore StoreOf(SeedIncarnation seed) => seed == SomeSeeds.A ? First : Second;

    public Epoch Lead(SeedIncarnation seed)
    {
        Epoch before = First.Lease.Look().Epoch;
        return new PatientLease(StoreOf(seed).Lease).Claim(SomeSeeds.Claim(seed, over: before)).Epoch;
    }

    public void Dispose()
    {
        _stores.ForEach(store => store.Dispose());
        Schema.Dispose();
    }
}
