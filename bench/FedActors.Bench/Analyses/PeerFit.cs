using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;
using FedActors.Analyses.Primitive;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Analyses;

/// <summary>Gives a peer the pooled rows as a file of float64 columns, and reads the numbers that it prints.</summary>
internal static class PeerFit
{
    public static double[]? Run(string[] names, SiteData[] sites, Func<string, string?> peer)
    {
        string path = Path.GetTempFileName();
        try
        {
            using (FileStream file = File.Create(path))
            {
                foreach ((string name, SiteData site) in names.SelectMany(name => sites.Select(site => (name, site))))
                {
                    file.Write(MemoryMarshal.AsBytes(site[name]));
                }
            }

            return peer(path)?.Split(' ')
                .Select(number => double.Parse(number, CultureInfo.InvariantCulture)).ToArray();
        }
        catch (Win32Exception)
        {
            return null;
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>Returns the numbers that an expression gives in R, where the rows are <c>d</c>; null if R fails.</summary>
    /// <param name="package">The package that the expression needs besides survival.</param>
    public static double[]? RunR(string[] names, SiteData[] sites, string package, string expression) =>
        Run(names, sites, path => PythonPeer.RunProgram("Rscript",
        [
            "-e", $"library(survival); library({package}); a <- commandArgs(TRUE)",
            "-e", "d <- setNames(data.frame(matrix(readBin(a[1], 0, file.size(a[1]) / 8), ncol = length(a) - 1)), a[-1])",
            "-e", $"cat(sprintf('%.17g', {expression}))", path, .. names,
        ]));
}
