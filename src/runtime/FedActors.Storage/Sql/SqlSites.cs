namespace FedActors.Storage.Sql;

/// <summary>The site registry. Concurrent registrations of one site are serialised by a lock on its row.</summary>
internal sealed class SqlSites(ISqlDatabase database) : ISiteRegistry
{
    public Incarnation Register(SiteName site, Guid boot) => Add(site, boot, firstSeen: null);

    Incarnation ISiteRegistry.Register(SiteName site, Guid boot, DateTimeOffset? firstSeen) => Add(site, boot, firstSeen);

    private Incarnation Add(
        SiteName site, Guid boot, DateTimeOffset? firstSeen) => database.Together($"registering site {site}", session =>
    {
        int client = site.Client.Value;
        session.Execute(
            """
            insert into sites (client, name, incarnation, first_seen, last_seen)
            values ($1, $2, 0, coalesce($3, clock_timestamp()), clock_timestamp())
            on conflict do nothing
            """,
            client, site.Name, firstSeen);
        SiteRules.RequireSame(database.Name, site, session.Rows(
            row => new SiteName(row.GetString(0), new ClientId(row.GetInt32(1))),
            $"select name, client from sites where name = $1 or client = $2 order by client{database.Dialect.ForUpdate}", site.Name, client));
        if (session.Scalar("select incarnation from lives where client = $1 and boot = $2", client, boot) is long before)
        {
            return new Incarnation(before);
        }

        long incarnation = (long)session.Scalar(
            "update sites set incarnation = incarnation + 1, last_seen = clock_timestamp() where client = $1 returning incarnation", client)!;
        session.Execute("insert into lives (client, boot, incarnation) values ($1, $2, $3)", client, boot, incarnation);
        session.Execute("delete from lives where client = $1 and incarnation <= $2", client, incarnation - SiteRules.LivesMax);
        return new Incarnation(incarnation);
    });

    public IReadOnlyList<RegisteredSite> All() => database.Do("listing the sites", session => session.Rows(
        row => new RegisteredSite(
            new SiteName(row.GetString(1), new ClientId(row.GetInt32(0))), new Incarnation(row.GetInt64(2)), StoreClock.Read(row, 3), StoreClock.Read(row, 4)),
        "select client, name, incarnation, first_seen, last_seen from sites order by client"));
}

/// <summary>The rules that every site registry enforces.</summary>
internal static class SiteRules
{
    /// <summary>
    /// The number of incarnations remembered per site. A process whose incarnation is no longer remembered is treated as a new
    /// process.
    /// </summary>
    public const int LivesMax = 1_000;

    /// <summary>Rejects a site whose name or number belongs to another site.</summary>
    public static void RequireSame(string store, SiteName site, IReadOnlyList<SiteName> known)
    {
        foreach (SiteName other in known)
        {
            if (other.Name != site.Name)
            {
                throw new MalformedInputException(
                    store, $"site {site.Name} identifies itself as {site.Client}, but that number belongs to site {other.Name}. "
                        + "Two kits have the same number: issue a new kit to one of the sites.");
            }

            if (other.Client != site.Client)
            {
                throw new MalformedInputException(
                    store, $"site {site.Name} identifies itself as {site.Client}, but it joined as {other.Client}. Use the "
                        + $"site's original kit, or issue the site's kit with number {other.Client.Value}.");
            }
        }
    }
}
