#:property RestorePackagesWithLockFile=false
// Writes loans.csv: the loans of eight banks, and whether each defaulted. The banks differ in their customers' incomes.
var random = new Random(1);
string[] housing = ["rents", "owns", "with-family"];
using var file = new StreamWriter("loans.csv");
file.WriteLine("bank,income,loan,months,late_payments,housing,defaulted");
for (int bank = 0; bank < 8; bank++)
{
    double wealth = 0.7 + (0.1 * bank);
    for (int i = 0; i < 3000; i++)
    {
        double income = 32000 * wealth * Math.Exp(Noise(0.4)), loan = 12000 * Math.Exp(Noise(0.6));
        int months = 12 * random.Next(1, 8), late = (int)(random.NextDouble() * random.NextDouble() * 7), home = random.Next(3);
        double risk = -2.2 + (2.5 * loan / income) + (0.55 * late) + (0.01 * months) - (home == 1 ? 0.8 : 0) - (income / 50000);
        file.WriteLine(FormattableString.Invariant($"bank-{bank},{income:0},{loan:0},{months},{late},{housing[home]},{(random.NextDouble() < 1 / (1 + Math.Exp(-risk)) ? "yes" : "no")}"));
    }
}

double Noise(double deviation) => deviation * Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
