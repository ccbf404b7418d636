namespace FedActors.Storage.Postgres;

/// <summary>Checks the role's privileges on a store, and refuses with the statements that grant the missing ones.</summary>
internal static class PostgresPrivileges
{
    private static readonly string[] ToRead = ["select"], ToWrite = ["select", "insert", "update", "delete"];

    /// <exception cref="MalformedInputException">The role may not create a schema.</exception>
    public static void RequireNewSchema(SqlSession session, string store, string schema)
    {
        if (session.Scalar("select has_database_privilege(current_database(), 'create')") is not true)
        {
            Refuse(session, store, $"create the schema {schema}",
                [$"create on database {session.Scalar("select quote_ident(current_database())")}"]);
        }
    }

    /// <param name="present">The store's tables that exist.</param>
    /// <param name="added">The tables that are about to be created.</param>
    /// <exception cref="MalformedInputException">A privilege is missing.</exception>
    public static void Require(SqlSession session, string store, string schema, string[] present, string[] added, bool isReadOnly)
    {
        // A table's name can be resolved only with usage of its schema, so the table is found in the catalogue instead.
        const string OnTable = "select has_table_privilege(c.oid, $3) from pg_catalog.pg_class c "
            + "join pg_catalog.pg_namespace n on n.oid = c.relnamespace where n.nspname = $1 and c.relname = $2";
        string quoted = $"{session.Scalar("select quote_ident($1)", schema)}";
        string[] onSchema = added is [] ? ["usage"] : ["usage", "create"];
        string ofSchema = Missing(onSchema, right => session.Scalar("select has_schema_privilege($1, $2)", schema, right));
        IEnumerable<string> ofTables = present
            .GroupBy(table => Missing(isReadOnly ? ToRead : ToWrite, right => session.Scalar(OnTable, schema, table, right)))
            .Where(tables => tables.Key.Length > 0)
            .Select(tables => $"{tables.Key} on " + (tables.Count() == present.Length ? $"all tables in schema {quoted}"
                : string.Join(", ", tables.Select(table => $"{quoted}.{table}"))));
        string[] grants = [.. ofSchema.Length > 0 ? ofTables.Prepend($"{ofSchema} on schema {quoted}") : ofTables];
        if (grants.Length > 0)
        {
            Refuse(session, store, isReadOnly ? "read the store" : added is [] ? "use the store"
                : present is [] ? "create the store" : $"add {string.Join(", ", added)} to the store's tables", grants);
        }
    }

    private static string Missing(string[] rights, Func<string, object?> has) =>
        string.Join(", ", rights.Where(right => has(right) is not true));

    private static void Refuse(SqlSession session, string store, string purpose, string[] grants)
    {
        string role = $"{session.Scalar("select quote_ident(current_user)")}";
        throw new MalformedInputException(store, $"the role {role} lacks privileges that it needs to {purpose}. Nothing was "
            + $"changed. Ask the database's administrator to run: "
            + string.Join(' ', grants.Select(grant => $"grant {grant} to {role};")));
    }
}
