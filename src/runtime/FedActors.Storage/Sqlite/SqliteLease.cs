namespace FedActors.Storage.Sqlite;

/// <summary>
/// The lease of an embedded store. The holder and epoch are in the database. The expiry is kept in memory on a monotonic clock,
/// because this process has exclusive use of the store and any earlier process's lease has ended.
/// </summary>
internal sealed class SqliteLease(SqliteDatabase database, TimeProvider clock) : ILeaseStore
{
    private long _from;
    private TimeSpan _timeToLive;

    public LeaseView Claim(LeaseClaim claim)
    {
        string doing = $"claiming the lease for {claim.Holder}";
        LeaseView view = database.Do(doing, _ =>
        {
            LeaseView lease = Read();
            bool isFree = lease.Left <= TimeSpan.Zero || (claim.Over is { } over && over == lease.Epoch);
            if (!isFree && lease.Holder != claim.Holder)
            {
                return lease;
            }

            // Never reuse an epoch, even if the stored value was reset manually.
            long greatest = GreatestEpoch();
            long epoch = isFree || lease.Epoch.Value < greatest ? greatest + 1 : lease.Epoch.Value;
            if (epoch != lease.Epoch.Value || lease.Address != claim.Address)
            {
                database.Together(doing, _ => Write(claim, epoch));
            }

            (_from, _timeToLive) = (clock.GetTimestamp(), claim.TimeToLive);
            return new LeaseView(claim.Holder, claim.Address, new Epoch(epoch), claim.TimeToLive);
        });

        // The lease is renewed frequently, so use renewals to commit the deferred writes. A failure is ignored, so that a
        // leader with a full disk keeps the lease.
        database.TrySettle();
        return view;
    }

    public LeaseView Look() => database.Do("reading the lease", _ => Read());

    public void Release(SeedIncarnation holder, Epoch epoch) => database.Do($"releasing the lease of {holder}", _ =>
    {
        LeaseView lease = Read();
        bool isHeld = lease.Holder == holder && lease.Epoch == epoch;
        _timeToLive = isHeld ? TimeSpan.Zero : _timeToLive;
        return isHeld;
    });

    private LeaseView Read() => database.Rows(
        row => new LeaseView(
            SeedIncarnation.Parse(row.GetString(0)), row.GetString(1), new Epoch(row.GetInt64(2)), _timeToLive - clock.GetElapsedTime(_from)),
        "select holder, address, epoch from lease") is [var lease] ? lease : LeaseView.Never;

    private long GreatestEpoch() => (long)database.Scalar("""
        select max(
            coalesce((select max(epoch) from lease), 0),
            coalesce((select max(epoch) from terms), 0),
            coalesce((select max(epoch) from rounds), 0))
        """)!;

    private int Write(LeaseClaim claim, long epoch)
    {
        database.Execute(
            """
            insert into lease (id, holder, address, epoch) values (1, $1, $2, $3)
            on conflict (id) do update set holder = excluded.holder, address = excluded.address, epoch = excluded.epoch
            """,
            claim.Holder.ToString(), claim.Address, epoch);
        return database.Execute(
            "insert into terms (epoch, holder, address, taken_at) values ($1, $2, $3, clock_timestamp()) on conflict (epoch) do nothing",
            epoch, claim.Holder.ToString(), claim.Address);
    }
}
