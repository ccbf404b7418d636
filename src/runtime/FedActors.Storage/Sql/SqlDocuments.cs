namespace FedActors.Storage.Sql;

/// <summary>Small texts that all seed nodes share, by kind and name. Any seed node may write them.</summary>
internal sealed class SqlDocuments(ISqlDatabase database)
{
    public string? Find(string kind, string name) => database.Do($"reading the {kind} {name}",
        session => (string?)session.Scalar("select body from documents where kind = $1 and name = $2", kind, name));

    public IReadOnlyList<(string Name, string Body)> All(string kind) => database.Do($"listing each {kind}", session =>
        session.Rows(row => (row.GetString(0), row.GetString(1)),
            "select name, body from documents where kind = $1 order by name", kind));

    public void Delete(string kind, string name) => database.Together($"deleting the {kind} {name}",
        session => session.Execute("delete from documents where kind = $1 and name = $2", kind, name));

    /// <summary>Writes a document unless another writer has changed it. Repeating a successful call succeeds again.</summary>
    /// <param name="expected">The body that the caller has read; null if there was none.</param>
    public bool TryReplace(string kind, string name, string? expected, string body) =>
        database.Together($"writing the {kind} {name}", session => session.Execute(
            "insert into documents (kind, name, body) values ($1, $2, $3) on conflict (kind, name) "
            + "do update set body = excluded.body where documents.body in ($3, $4)", kind, name, body, expected ?? body) == 1);
}
