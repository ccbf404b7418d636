using System.Globalization;
using System.Text;

namespace FedActors.EndToEnd.Tests;

/// <summary>Writes the data files of fictitious patients at several hospitals.</summary>
internal static class PatientTables
{
    /// <summary>The number of patients per hospital.</summary>
    public const int Rows = 240;

    /// <summary>Returns the settings with which a node reads one of these files.</summary>
    public static string[] Data(string file, string label = "outcome") => ["data.source=csv", $"data.csv.file=\"{file}\"", $"data.csv.label={label}", "data.csv.test-share=0"];

    /// <summary>Writes each site's file.</summary>
    /// <param name="cluster">The cluster. The files are written next to its run file.</param>
    /// <param name="sites">The number of sites.</param>
    /// <param name="write">Returns the header and the row for a site's patient.</param>
    /// <returns>The path of the files, with {0} for the site's number.</returns>
    public static string Write(Cluster cluster, int sites, Func<int, Patient, (string Head, string Row)> write)
    {
        string directory = Path.GetDirectoryName(cluster.RunFile)!;
        for (int site = 0; site < sites; site++)
        {
            var text = new StringBuilder();
            foreach ((string head, string row) in Patients(site).Select(patient => write(site, patient)))
            {
                text.Append(text.Length == 0 ? $"{head}\n" : "").Append(row).Append('\n');
            }

            File.WriteAllText(Path.Combine(directory, $"table-{site}.csv"), $"{text}");
        }

        return Path.Combine(directory, "table-{0}.csv");
    }

    /// <summary>Generates a site's patients deterministically.</summary>
    public static IEnumerable<Patient> Patients(int site)
    {
        var random = new Random(site);
        for (int i = 0; i < Rows; i++)
        {
            int age = 30 + random.Next(50) + (5 * site);
            double pressure = Math.Round(120 + (20 * (random.NextDouble() - 0.5)), 1);
            yield return new Patient(age, random.Next(3) == 0, pressure, age + (pressure - 120) > 60 + random.Next(10));
        }
    }

    /// <summary>Returns a run file for these tables with a stated kind of masks.</summary>
    public static string Run(string encryption, int sites) =>
        $"{Run(sites)}\naggregation {{ encryption = {encryption}, dropout-rate = 0.2, corruption-rate = 0 }}";

    /// <summary>Returns a run file for these tables.</summary>
    public static string Run(int sites) => $$"""
        name = hospitals
        seed = 5
        run { rounds = 5, cohort = {{sites}}, uploads-min = {{Math.Max(2, sites - 1)}}, members-min = {{sites}}, deadline = 60 s }
        training { batch-size = 20, clip-norm = 10 }
        data { source = declared }
        """;
}
