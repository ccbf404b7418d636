using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;
using FedActors.Analyses.Primitive;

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
}
