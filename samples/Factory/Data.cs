#:property RestorePackagesWithLockFile=false
// Writes machines.csv: one row per day for each of 30 presses, and whether the press failed within a week.
// The old presses also fail when they lose oil. The random seed in run.conf gives the same presses slow computers.
int[] old = [1, 4, 10, 12, 13, 14, 16, 20, 21];
var random = new Random(1);
using var file = new StreamWriter("machines.csv");
file.WriteLine("machine,vibration_mm_s,temperature_c,current_a,hours_since_service,oil_lost_ml,fails_within_week");
for (int machine = 0; machine < 30; machine++)
{
    double loose = Noise(0.5), warm = Noise(3);
    for (int day = 0; day < 400; day++)
    {
        double hours = random.Next(4000), wear = hours / 4000, load = 0.5 + (random.NextDouble() / 2);
        double vibration = 2 + loose + (3 * wear) + Noise(0.6), temperature = 45 + warm + (20 * load) + (8 * wear) + Noise(2), current = 12 + (9 * load) + Noise(0.5);
        double oil = old.Contains(machine) && random.NextDouble() < 0.4 ? 100 + random.Next(200) : 0;
        double risk = (1.5 * (vibration - 4.2)) + (0.15 * (temperature - 68)) + (2 * (wear - 0.5)) + (0.04 * oil);
        file.WriteLine(FormattableString.Invariant($"press-{machine:00},{vibration:0.00},{temperature:0.0},{current:0.0},{hours:0},{oil:0},{(random.NextDouble() < 1 / (1 + Math.Exp(-risk)) ? "yes" : "no")}"));
    }
}

double Noise(double deviation) => deviation * Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
