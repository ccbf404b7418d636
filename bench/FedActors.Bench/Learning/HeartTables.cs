using FedActors.Computations;
using FedActors.Computations.Agreement;
using FedActors.Computations.Statistics;
using FedActors.Configuration.Tabular;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Data.Examples;
using FedActors.Data.Names;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Datasets;

namespace FedActors.Bench.Learning;

/// <summary>
/// The four hospitals' unmodified tables, read with the schema that the sites agree on. The test rows of the published split
/// are removed from the hospitals' files.
/// </summary>
internal static class HeartTables
{
    private const string Label = "c14";

    /// <summary>Returns each hospital's training and test sets and the agreed schema.</summary>
    /// <param name="spellings">Mappings from values in the files to the values that the run uses.</param>
    public static (SiteSets Sets, Schema Schema) Read(string directory, params Spelling[] spellings)
    {
        var options = new TableOptions { Label = Label, Spellings = spellings };
        HashSet<(string, long)> test = HeartHospitals.TestLines(directory);
        DirectoryInfo own = Directory.CreateTempSubdirectory("fedactors-bench-");
        try
        {
            Table[] tables = [.. HeartHospitals.Names.Select(name => Table.Open(WithoutTest(own.FullName, directory, name, test), options))];
            Schema schema = Agree(tables);
            ExampleSet[] kept = [.. HeartHospitals.Names.Select(name =>
            {
                TableRows all = Table.Open(HeartHospitals.FileOf(directory, name), options).Read(schema);
                return all.Examples.Subset([.. Enumerable.Range(0, all.Lines.Count).Where(row => test.Contains((name, all.Lines[row])))]);
            })];
            return (new SiteSets([.. tables.Select(table => table.Read(schema).Examples)], kept), schema);
        }
        finally
        {
            own.Delete(recursive: true);
        }
    }

    private static string WithoutTest(string own, string directory, string name, HashSet<(string, long)> test)
    {
        string path = HeartHospitals.FileOf(own, name);
        File.WriteAllLines(path, File.ReadLines(HeartHospitals.FileOf(directory, name)).Where((_, i) => !test.Contains((name, i + 1))));
        return path;
    }

    /// <summary>
    /// Runs schema agreement: the sites report column names, kinds and levels, and then their column sums are added.
    /// </summary>
    private static Schema Agree(Table[] tables)
    {
        SchemaDraft draft = new SchemaMerge([.. tables.Select((table, i) => (HeartHospitals.Names[i], SiteTable.Of(table.Profile, table.Options, DataSetRules.CellMinDefault)))]).Run();
        var layout = new ColumnLayout(draft);
        AddingTrainer[] sites = [.. tables.Select(table => SumsRun.PartOf(layout, new ColumnSums(layout, table.Profile, DataSetRules.CellMinDefault, isMasked: false)))];
        var sums = new float[layout.Length];
        var part = new float[layout.Length];
        for (int round = 1; round <= ColumnLayout.Rounds; round++)
        {
            float[] before = [.. sums];
            for (int site = 0; site < sites.Length; site++)
            {
                sites[site].Train(new TrainingTask(1, new RoundNumber(round), new ClientId(site), new LocalTraining { GradientOnly = true }), before, part, CancellationToken.None);
                System.Numerics.Tensors.TensorPrimitives.Subtract(sums, part, sums);
            }
        }

        return FederationStatistics.Of(layout, sums, DataSetRules.CellMinDefault).Complete(draft.Schema);
    }
}
