namespace FedActors.Storage.Sql;

/// <summary>Stores what seed nodes have learned about each site, as text that the seed node formats.</summary>
internal sealed class SqlSiteFacts(ISqlDatabase database)
{
    public IReadOnlyList<(string Site, string Facts)> All() => database.Do(
        "listing the known sites",
        session => session.Rows(row => (row.GetString(0), row.GetString(1)), "select name, facts from site_facts"));

    /// <summary>Returns the certificates that have signed receipts.</summary>
    public IReadOnlyList<byte[]> Certificates() => database.Do(
        "listing the certificates",
        session => session.Rows(row => row.GetFieldValue<byte[]>(0), "select certificate from certificates"));

    public void Save(IReadOnlyList<(string Site, string Facts)> sites) =>
        database.Together("recording the known sites", session =>
        sites.Sum(site => session.Execute(
            "insert into site_facts (name, facts) values ($1, $2) on conflict (name) do update set facts = excluded.facts",
            site.Site, site.Facts)));
}
