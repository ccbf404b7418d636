namespace FedActors.Storage.Sql;

/// <summary>The numbered lines of the audit log, which all seed nodes share. They are stored as documents.</summary>
internal sealed class SqlAuditLog(ISqlDatabase database)
{
    private const int PageLines = 200;

    private const string Select = "select cast(name as integer), body from documents where kind = 'audit'";

    /// <param name="lineAfter">Returns the line to add, given the last line or null.</param>
    public void Append(Func<string?, string> lineAfter) => database.Together("writing the audit log", session =>
    {
        // If another seed node takes the number first, continue from its line.
        while (true)
        {
            (int number, string? last) = Rows(session, $"{Select} order by documents.name desc limit 1").FirstOrDefault();
            if (session.Execute(
                "insert into documents (kind, name, body) values ('audit', $1, $2) on conflict do nothing",
                NameOf(number + 1), lineAfter(last)) == 1)
            {
                return true;
            }
        }
    });

    public IReadOnlyList<(int Number, string Line)> Page(int after) => database.Do("reading the audit log",
        session => Rows(session, $"{Select} and name > $1 order by documents.name limit {PageLines}", NameOf(after)));

    public IEnumerable<string> Lines()
    {
        for (int after = 0; Page(after) is [.., var last] page; after = last.Number)
        {
            foreach ((_, string line) in page)
            {
                yield return line;
            }
        }
    }

    private static string NameOf(int number) => $"{number:D10}";

    private static List<(int, string)> Rows(SqlSession session, string sql, params object?[] values) =>
        session.Rows(row => (row.GetInt32(0), row.GetString(1)), sql, values);
}
