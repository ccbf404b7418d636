using System.Data.Common;

namespace FedActors.Storage.Postgres;

/// <summary>
/// The lease of a shared store: one row, updated by a single statement using the database's clock. Claims use a dedicated
/// connection, so readers never delay them. If that connection breaks, the claim is retried, and a claim that had already
/// succeeded becomes a renewal.
/// </summary>
internal sealed class PostgresLease(PostgresDatabase database) : ILeaseStore
{
    // If the current holder claims an unexpired lease, the claim is a renewal and keeps the epoch, unless the claim explicitly
    // overrides that epoch. Any other successful claim gets an epoch above the highest ever used, so an epoch is never reused
    // even after a manual reset. The leadership term is recorded in the same transaction, and the primary key of the terms
    // table prevents two holders in one epoch.
    private const string ClaimStatement = """
        with top as (
            select greatest(coalesce((select max(epoch) from terms), 0), coalesce((select max(epoch) from rounds), 0)) as epoch),
        claimed as (
            insert into lease as l (id, holder, address, epoch, expires_at)
            select 1, $1, $2, top.epoch + 1, clock_timestamp() + make_interval(secs => $3) from top
            on conflict (id) do update set
                holder = excluded.holder,
                address = excluded.address,
                epoch = case
                    when l.expires_at > clock_timestamp() and l.epoch <> $4 and l.epoch >= excluded.epoch - 1 then l.epoch
                    else greatest(l.epoch + 1, excluded.epoch) end,
                expires_at = clock_timestamp() + make_interval(secs => $3)
            where l.expires_at <= clock_timestamp() or l.epoch = $4 or l.holder = excluded.holder
            returning holder, address, epoch, expires_at),
        noted as (
            insert into terms (epoch, holder, address, taken_at) select epoch, holder, address, clock_timestamp() from claimed
            on conflict (epoch) do nothing)
        select holder, address, epoch, extract(epoch from expires_at - clock_timestamp())::float8 from claimed
        """;

    private const string LookStatement =
        "select holder, address, epoch, extract(epoch from expires_at - clock_timestamp())::float8 from lease";

    public LeaseView Claim(LeaseClaim claim) => database.WriteLease($"claiming the lease for {claim.Holder}", session =>
    {
        List<LeaseView> claimed = session.Rows(
            View, ClaimStatement, $"{claim.Holder}", claim.Address, claim.TimeToLive.TotalSeconds, claim.Over?.Value ?? -1L);
        if (claimed is not [var taken])
        {
            return ReadView(session);
        }

        session.LeaseTerm = claim.TimeToLive;
        return taken;
    });

    public LeaseView Look() => database.ReadLease("reading the lease", ReadView);

    public void Release(SeedIncarnation holder, Epoch epoch) => database.WriteLease(
        $"releasing the lease of {holder}", session => session.Execute(
            "update lease set expires_at = clock_timestamp() where holder = $1 and epoch = $2", holder.ToString(), epoch.Value));

    private static LeaseView ReadView(SqlSession session) =>
        session.Rows(View, LookStatement) is [var view] ? view : LeaseView.Never;

    private static LeaseView View(DbDataReader row) => new(
        SeedIncarnation.Parse(row.GetString(0)),
        row.GetString(1),
        new Epoch(row.GetInt64(2)),
        TimeSpan.FromSeconds(row.GetDouble(3)));
}
