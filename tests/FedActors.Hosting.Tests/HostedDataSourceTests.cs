using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Hosting.Tests;

public sealed class HostedDataSourceTests
{
    [Fact]
    public async Task A_node_trains_on_a_query_of_the_programs_own_data_source()
    {
        const string Run = "name = trial, run { rounds = 2, cohort = 1, members-min = 1 }\n";
        const string Query = "with recursive n(i) as (select 0 union all select i + 1 from n where i < 199) select i % 50 as age, i % 50 < 25 as ill from n";
        await using var federation = new Federation(
            $"{Run}data.source = declared\n",
            $"{Run}data {{ source = sql, sql {{ driver = host, service = records, query = \"{Query}\", label = ill, "
            + "confirmed-copies = true } }\n");
        await federation.SeedAsync(_ => { });

        await federation.NodeWithAsync("anna", 0, services => services.AddKeyedSingleton("records", SqliteFactory.Instance.CreateDataSource("Data Source=:memory:")));

        await federation.SaysAsync("round 2 of 2");
        Assert.Contains(federation.Said, said => said.Contains("data.sql.query: 200 rows", StringComparison.Ordinal));
    }
}
